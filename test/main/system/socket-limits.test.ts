import { basename } from 'node:path'
import { expect, test } from 'vitest'
import { readSocketLimits } from '../../../src/main/system/socket-limits.ts'

const read = (platform: string, texts: Record<string, string>) =>
  readSocketLimits({
    platform,
    file: (path) => texts[basename(path)] ?? '',
    output: async (_, first) => texts[first] ?? '',
  })

test('Linux has its limits in files', async () => {
  const limits = 'Max processes   100  100  processes\nMax open files   20000   524288   files\n'
  expect(
    await read('linux', {
      limits,
      ip_local_port_range: '32768\t60999\n',
      tcp_tw_reuse: '2\n',
      tcp_max_tw_buckets: '65536\n',
    }),
  ).toMatchObject({ openFiles: 20_000, ports: 28_232, timeWaitMs: 60_000, reuse: 'loopback', maxTimeWait: 65_536 })
})

test.each([
  ['unlimited', 24_576],
  ['1048575', 24_576],
  ['1024', 1024],
])('on macOS, ulimit %s allows %d files', async (soft, openFiles) => {
  const text = `ulimit: ${soft}
kern.maxfilesperproc: 24576
net.inet.ip.portrange.first: 49152
net.inet.ip.portrange.last: 65535
net.inet.tcp.msl: 15000`
  expect(await read('darwin', { '-c': text })).toMatchObject({ openFiles, ports: 16_384, timeWaitMs: 30_000 })
})

test('Windows tells its ports in any language', async () => {
  const int = '\r\n协议 tcp 动态端口范围\r\n-----\r\n启动端口        : 49152\r\n端口数          : 16384\r\n'
  expect(await read('win32', { int })).toMatchObject({ openFiles: null, ports: 16_384, timeWaitMs: 120_000 })
  expect(await read('win32', { query: '  TcpTimedWaitDelay  REG_DWORD  0x1e\r\n' })).toMatchObject({
    timeWaitMs: 30_000,
  })
})

test.each(['linux', 'darwin', 'win32'])('limits that %s does not tell are unknown', async (platform) => {
  expect(await read(platform, {})).toMatchObject({ openFiles: null, ports: null })
})
