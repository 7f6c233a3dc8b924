import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, realpathSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { parse } from 'yaml'
import { packagesForNode } from '../../scripts/release/server-package.ts'
import { root, say } from '../../scripts/process.mjs'

/** Programs that the containers need on this machine, and their Debian packages. */
export const CONTAINER_TOOLS = { debootstrap: 'debootstrap', 'systemd-nspawn': 'systemd-container', ip: 'iproute2' }

const RELEASE = 'bookworm'
/** What a cloud provider's smallest image adds to the required packages, as far as it matters here. */
const INSTALLED = ['systemd', 'systemd-sysv', 'dbus', 'sudo', 'iproute2', 'procps']
/** The containers reach no mirror, so apt finds these in its cache. */
const DOWNLOADED = ['redis-server', ...packagesForNode(), ...desktopLibraries()]

/** The folder of a bare Debian 12. The first call creates it, which takes some minutes. */
export function debianRoot(): string {
  return cachedRoot(INSTALLED, DOWNLOADED)
}

/** The same with only the required packages and Node's libraries, as in the slim image of Node. */
export function slimDebianRoot(): string {
  return cachedRoot(['apt', 'libatomic1'], [])
}

function cachedRoot(installed: string[], downloaded: string[]): string {
  const contents = crc32(String([installed, downloaded])).toString(16)
  const folder = join(root, 'node_modules', '.cache', `debian-${RELEASE}-${contents}`)
  if (!existsSync(folder)) {
    say('Creating a bare Debian 12 …')
    const draft = `${folder}.draft`
    rmSync(draft, { recursive: true, force: true })
    mkdirSync(draft, { recursive: true })
    bootstrap(draft, installed, downloaded)
    renameSync(draft, folder)
  }
  return realpathSync(folder)
}

function bootstrap(folder: string, installed: string[], downloaded: string[]): void {
  // In a mount namespace, so that no mount stays if it is interrupted.
  const run = (...words: string[]) => execFileSync('unshare', ['--mount', ...words], { stdio: ['ignore', 'ignore', 2] })
  run('debootstrap', '--variant=minbase', `--include=${installed.join(',')}`, RELEASE, folder, ...mirror())
  const download = ['satisfy', '--yes', '--download-only', '--no-install-recommends', ...downloaded]
  const steps = downloaded.length === 0 ? [['clean']] : [['clean'], ['update'], download]
  for (const words of steps) run('chroot', folder, 'apt-get', ...words)
  // Each copy gets an identity of its own, and asks no name server.
  for (const name of ['machine-id', 'resolv.conf']) writeFileSync(join(folder, 'etc', name), '')
  for (const path of ['etc/hostname', 'var/lib/dbus/machine-id']) rmSync(join(folder, path), { force: true })
}

/** The mirror of Debian that this machine uses. Without one, debootstrap takes its default. */
function mirror(): string[] {
  const args = ['indextargets', '--format', '$(REPO_URI)', 'Label: Debian']
  return execFileSync('apt-get', args, { encoding: 'utf8' }).match(/\S+/)?.slice(0, 1) ?? []
}

function desktopLibraries(): string[] {
  return parse(readFileSync(join(root, 'electron-builder.yml'), 'utf8')).deb.depends
}
