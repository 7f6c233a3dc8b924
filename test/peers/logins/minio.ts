// The S3 server MinIO of conda-forge on loopback, with ten users. Each can reach only its own folder of the bucket.
import { execFileSync, spawn } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { loopbackCertificate } from '../../../src/main/system/certificate.ts'
import { endWithTests } from '../../support/end-with-tests.ts'
import { freePort, untilListens } from '../../support/ports.ts'
import { installProgram, writeFiles } from '../programs.ts'

export const KEYS = Array.from({ length: 10 }, (_, i) => ({
  id: `LOADTESTUSER000${i}`,
  secret: `k3y/of+user/${i}/wJalrXUtn`,
}))

const OWN_FOLDER = {
  Version: '2012-10-17',
  Statement: [
    { Effect: 'Allow', Action: ['s3:*'], Resource: ['arn:aws:s3:::load/${aws:username}/*'] },
    { Effect: 'Allow', Action: ['s3:ListBucket'], Resource: ['arn:aws:s3:::load'] },
  ],
}

export interface Minio {
  /** HTTPS with a self-signed certificate. The bucket is `/load`. */
  url: string
  /** Runs MinIO's own client, which knows the server as `s3`. */
  mc(...args: string[]): string
}

let started: Promise<Minio> | undefined

/** All cases share one server, which ends with this process. */
export const minio = (): Promise<Minio> => (started ??= start())

async function start(): Promise<Minio> {
  const bin = dirname(installProgram('minio', ['minio-server', 'minio-client']))
  const [folder, port] = [mkdtempSync(join(tmpdir(), 'stampede-minio-')), await freePort()]
  const { cert, key } = loopbackCertificate()
  writeFiles(folder, { 'certs/public.crt': cert, 'certs/private.key': key, 'policy.json': JSON.stringify(OWN_FOLDER) })
  mkdirSync(join(folder, 'data'))
  const env = {
    HOME: folder,
    PATH: process.env.PATH,
    MINIO_ROOT_USER: 'root',
    MINIO_ROOT_PASSWORD: 'root-password',
    MINIO_BROWSER: 'off',
    MINIO_UPDATE: 'off',
    MC_UPDATE: 'off',
    MC_HOST_s3: `https://root:root-password@127.0.0.1:${port}`,
  }
  const flags = ['server', '--quiet', '--address', `127.0.0.1:${port}`, '--certs-dir', 'certs', 'data']
  const server = endWithTests(spawn(join(bin, 'minio'), flags, { cwd: folder, env, stdio: 'ignore' }))
  process.once('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  await untilListens(server, port)
  const mc = (...args: string[]): string =>
    execFileSync(join(bin, 'mc'), ['--insecure', ...args], { cwd: folder, env, encoding: 'utf8' })
  mc('ready', 's3')
  mc('mb', 's3/load')
  mc('admin', 'policy', 'create', 's3', 'own', 'policy.json')
  for (const { id, secret } of KEYS) mc('admin', 'user', 'add', 's3', id, secret)
  mc('admin', 'group', 'add', 's3', 'testers', ...KEYS.map(({ id }) => id))
  mc('admin', 'policy', 'attach', 's3', 'own', '--group', 'testers')
  return { url: `https://127.0.0.1:${port}`, mc }
}
