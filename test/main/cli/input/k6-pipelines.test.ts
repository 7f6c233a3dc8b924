import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import { promisify } from 'node:util'
import { Server, ServerCredentials, type handleUnaryCall } from '@grpc/grpc-js'
import { expect, onTestFinished, test } from 'vitest'
import { withK6Outputs } from '../../../../src/main/cli/input/k6-outputs.ts'
import { readSecretSources } from '../../../../src/main/task-files/scripts/script.ts'
import { exportOverGrpc } from '../../../../src/main/cli/output/otlp-exporter.ts'
import { collectorOfK6 } from '../../../../src/main/cli/output/otlp-settings.ts'
import { ScriptLog } from '../../../../src/main/cli/output/script-log.ts'
import { LogPipes, logEntryPieces } from '../../../../src/main/system/log-pipe.ts'
import { secretName } from '../../../../src/shared/task/secret-sources.ts'
import { temporaryFolder } from '../../../support/folder.ts'

const folder = temporaryFolder()

test('K6_OUT has the meaning of k6, only for scripts, and warns of outputs that the flag refuses', () => {
  const env = { K6_OUT: 'json=a.json,experimental-opentelemetry,influxdb=http://u:pass@db' }
  const { flags, warnings } = withK6Outputs({ color: false }, env, true)
  expect(flags).toMatchObject({
    out: ['opentelemetry=K6_OTEL'],
    measurementLogs: [{ file: 'a.json', format: 'k6-json' }],
  })
  expect(warnings.map(({ text }) => text)).toEqual([expect.stringMatching(/output influxdb has no effect.*otlp=/)])
  expect(withK6Outputs({ color: false }, env, false).flags).toMatchObject({ out: [], measurementLogs: [] })
  for (const out of ['influxdb=http://db', 'experimental-prometheus-rw'])
    expect(() => withK6Outputs({ color: false, out: [out] }, {}, true)).toThrow(
      expect.objectContaining({ hint: expect.stringContaining('--out otlp=') }),
    )
})

test('K6_OTEL_* chooses the collector', () => {
  expect(collectorOfK6({})).toMatchObject({ address: 'https://localhost:4317/', protocol: 'grpc' })
  expect(
    collectorOfK6({
      K6_OTEL_EXPORTER_TYPE: 'http',
      K6_OTEL_HTTP_EXPORTER_INSECURE: 'true',
      K6_OTEL_HTTP_EXPORTER_URL_PATH: '/m',
    }),
  ).toMatchObject({ address: 'http://localhost:4318/m', protocol: 'http/protobuf' })
  const login = { K6_OTEL_HTTP_EXPORTER_USERNAME: 'ada', K6_OTEL_HTTP_EXPORTER_PASSWORD: 'a:b' }
  expect(collectorOfK6(login).headers).toEqual({ Authorization: `Basic ${btoa('ada:a:b')}` })
  expect(() => collectorOfK6({ K6_OTEL_HEADERS: 'sesame' })).toThrow(/^(?!.*sesame).*K6_OTEL_HEADERS/)
})

test('metrics reach a gRPC server with their headers, and its refusal is reported', async () => {
  const server = new Server()
  onTestFinished(() => server.forceShutdown())
  const same = (bytes: Buffer): Buffer => bytes
  const handle: handleUnaryCall<Buffer, Buffer> = ({ request, metadata }, answer) =>
    metadata.get('key')[0] === String(request)
      ? answer(null, Buffer.alloc(0))
      : answer({ code: 16, details: 'wrong key' })
  server.register('/opentelemetry.proto.collector.metrics.v1.MetricsService/Export', handle, same, same, 'unary')
  const port = await promisify(server.bindAsync.bind(server))('127.0.0.1:0', ServerCredentials.createInsecure())
  const collector = collectorOfK6({
    K6_OTEL_GRPC_EXPORTER_ENDPOINT: `127.0.0.1:${port}`,
    K6_OTEL_GRPC_EXPORTER_INSECURE: 'true',
    K6_OTEL_HEADERS: 'key=a%20b',
  })
  await exportOverGrpc(collector, Buffer.from('a b'), 60_000)
  await expect(exportOverGrpc(collector, Buffer.from('c'), 60_000)).rejects.toThrow('gRPC status 16 wrong key')
})

test('secret sources have names, and a wrong one is refused without its values', async () => {
  const path = join(folder.path, 'secrets')
  writeFileSync(path, 'a=x=y\r\n\r\n')
  expect(await readSecretSources([`file=filename=${path},default`, 'mock=name=two,a=z'])).toEqual({
    [secretName('default', 'a')]: 'x=y',
    [secretName('two', 'a')]: 'z',
  })
  writeFileSync(path, 'sesame')
  for (const sources of [[`file=${path}`], ['url=sesame'], ['mock=a=sesame', 'mock=b=sesame']])
    await expect(readSecretSources(sources)).rejects.toThrow(/^--secret-source(?!.*sesame)/)
})

test('--console-output appends only what the script logs, and malformed entries are ignored', () => {
  const [rows, others] = [join(folder.path, 'rows'), join(folder.path, 'others')]
  writeFileSync(rows, 'old\n')
  const log = new ScriptLog({ consoleOutput: rows, logOutput: `file=${others}`, logFormat: 'raw' }, 'en')
  const entries = [
    null,
    { event: {} },
    { level: 'info', text: 'a,1', source: 'console' },
    { level: 'warn', text: 'ours' },
  ]
  for (const entry of [...entries, ...entries]) void log.write(entry)
  log.close()
  expect([rows, others].map((path) => readFileSync(path, 'utf8'))).toEqual(['old\na,1\na,1\n', 'ours\n'])
})

test('long lines of two threads stay whole, and the pipe is not read while the output is full', async () => {
  const seen: unknown[] = []
  const drained = Promise.withResolvers<void>()
  const pipes = new LogPipes((entry) => (seen.push(entry) === 1 ? drained.promise : undefined))
  const pipe = new PassThrough()
  pipes.read(pipe)
  const entries = [{ text: '长\n'.repeat(3000) }, { text: '短\r'.repeat(3000) }]
  const [first, second] = entries.map(logEntryPieces)
  for (const piece of first!.flatMap((one, i) => [one, second![i]!])) {
    pipe.write(piece)
    await setImmediate()
  }
  expect(seen).toHaveLength(1)
  drained.resolve()
  await pipes.finish()
  expect(seen).toEqual(entries)
})
