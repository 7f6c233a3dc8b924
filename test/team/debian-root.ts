import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, realpathSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { root, say } from '../../scripts/process.mjs'

/** Programs that the containers need on this machine, and their Debian packages. */
export const CONTAINER_TOOLS = { debootstrap: 'debootstrap', 'systemd-nspawn': 'systemd-container', ip: 'iproute2' }

const RELEASE = 'bookworm'
/** What a cloud provider's smallest image adds to the required packages, as far as it matters here. */
const INSTALLED = ['systemd', 'systemd-sysv', 'dbus', 'sudo', 'iproute2', 'procps']
/** The containers reach no mirror, so apt finds these in its cache. */
const DOWNLOADED = ['redis-server']

/** The folder of a bare Debian 12. The first call creates it, which takes some minutes. */
export function debianRoot(): string {
  const folder = join(root, 'node_modules', '.cache', `debian-${RELEASE}`)
  if (!existsSync(folder)) {
    say('Creating a bare Debian 12 …')
    const draft = `${folder}.draft`
    rmSync(draft, { recursive: true, force: true })
    mkdirSync(draft, { recursive: true })
    bootstrap(draft)
    renameSync(draft, folder)
  }
  return realpathSync(folder)
}

function bootstrap(folder: string): void {
  // In a mount namespace, so that no mount stays if it is interrupted.
  const run = (...words: string[]) => execFileSync('unshare', ['--mount', ...words], { stdio: ['ignore', 'ignore', 2] })
  run('debootstrap', '--variant=minbase', `--include=${INSTALLED.join(',')}`, RELEASE, folder, ...mirror())
  for (const words of [['clean'], ['update'], ['install', '--yes', '--download-only', ...DOWNLOADED]])
    run('chroot', folder, 'apt-get', ...words)
  // Each copy gets an identity of its own, and asks no name server.
  for (const name of ['machine-id', 'resolv.conf']) writeFileSync(join(folder, 'etc', name), '')
  for (const path of ['etc/hostname', 'var/lib/dbus/machine-id']) rmSync(join(folder, path), { force: true })
}

/** The mirror of Debian that this machine uses. Without one, debootstrap takes its default. */
function mirror(): string[] {
  const args = ['indextargets', '--format', '$(REPO_URI)', 'Label: Debian']
  return execFileSync('apt-get', args, { encoding: 'utf8' }).match(/\S+/)?.slice(0, 1) ?? []
}
