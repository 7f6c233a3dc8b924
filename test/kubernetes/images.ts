import { execFileSync } from 'node:child_process'
import { copyFileSync, mkdirSync, readFileSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { onStderr, root, which } from '../../scripts/process.mjs'
import { slimDebianRoot } from '../team/debian-root.ts'

export const IMAGE = 'registry.example.com/stampede'
export const PAUSE_IMAGE = 'registry.example.com/pause:1'
export const { version: VERSION } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string }

const CONTAINERFILE = join(root, 'deploy', 'Containerfile')

/**
 * Writes stampede.tar and pause.tar, without asking a registry. The last stage of the Containerfile is built as it is, on
 * a stand-in for the image of Node. The commands of its first stage run on this machine.
 */
export function buildImages(folder: string): void {
  const storage = ['--root', join(folder, 'storage'), '--runroot', join(folder, 'run'), '--storage-driver', 'vfs']
  const buildah = (...words: string[]): string =>
    execFileSync('unshare', ['--mount', 'buildah', ...storage, ...words], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, BUILDAH_ISOLATION: 'chroot', TMPDIR: folder },
    }).trim()
  const file = readFileSync(CONTAINERFILE, 'utf8').replaceAll('\\\n', '')

  const base = buildah('from', 'scratch')
  const tree = buildah('mount', base)
  execFileSync('cp', ['--archive', `${slimDebianRoot()}/.`, tree])
  addNode(tree)
  buildah('config', '--env', 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', base)
  buildah('commit', '--rm', base, /^FROM (\S+)$/m.exec(file)![1]!)

  const stage = join(folder, 'stage')
  mkdirSync(join(stage, 'tmp'), { recursive: true })
  const steps = /^RUN npm ci && (.*)$/m.exec(file)![1]!.replaceAll(/(?<= )\/(?=tmp|opt)/g, `${stage}/`)
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_/i.test(name)))
  execFileSync('sh', ['-c', steps], { ...onStderr, env: { ...env, npm_config_loglevel: 'error' } })
  const name = `${IMAGE}:${VERSION}`
  buildah('build', '--pull-never', '--build-context', `build=${stage}`, '--file', CONTAINERFILE, '--tag', name, stage)
  buildah('push', name, `docker-archive:${join(folder, 'stampede.tar')}:${name}`)

  const pause = buildah('from', 'scratch')
  buildah('copy', pause, realpathSync(which('catatonit')!), '/pause')
  buildah('config', '--entrypoint', '["/pause", "-P"]', pause)
  buildah('commit', '--rm', pause, `docker-archive:${join(folder, 'pause.tar')}:${PAUSE_IMAGE}`)
}

/** What the image of Node adds to Debian, as far as the Containerfile uses it. */
function addNode(tree: string): void {
  copyFileSync(process.execPath, join(tree, 'usr', 'local', 'bin', 'node'))
  execFileSync('chroot', [tree, 'useradd', '--uid', '1000', '--user-group', '--create-home', 'node'])
}
