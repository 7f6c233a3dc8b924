import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { installElectron } from '../scripts/test-electron.mjs'
import { inRepository, type Build } from './bench-context.ts'
import { commitOf } from './machine.ts'
import type { Options } from './options.ts'

export function cliOf(checkout: string): string {
  return join(checkout, 'out', 'main', 'cli.js')
}

/** This checkout, and then the one of `--against`. @param folder for their data */
export async function buildsOf({ against, electron }: Options, folder: string): Promise<[Build, ...Build[]]> {
  const node = electron ? ['env', 'ELECTRON_RUN_AS_NODE=1', electronBinary()] : [process.execPath]
  const build = async (checkout: string, suffix: string, dataFolder: string): Promise<Build> => {
    if (!existsSync(checkout)) throw new Error(`There is no folder ${checkout}.`)
    if (!(await isBuilt(checkout)))
      throw new Error(`${checkout} has no build of its current sources. Run "npm run build" in that checkout.`)
    return { checkout, suffix, command: [...node, cliOf(checkout)], dataFolder }
  }
  const own = await build(inRepository(), '', folder)
  if (against === null) return [own]
  const suffix = ` at ${commitOf(against) ?? 'the other checkout'}`
  return [own, await build(resolve(against), suffix, join(folder, 'other-checkout'))]
}

/** An outdated build would be shown under the wrong commit. Early checkouts cannot tell whether theirs is current. */
export async function isBuilt(checkout: string): Promise<boolean> {
  const stamp = join(checkout, 'scripts', 'build-stamp.mjs')
  if (!existsSync(cliOf(checkout))) return false
  if (!existsSync(stamp)) return true
  const { hasCurrentBuild } = (await import(pathToFileURL(stamp).href)) as { hasCurrentBuild: () => boolean }
  return hasCurrentBuild()
}

export function electronBinary(): string {
  const electron = installElectron()
  if (electron === null) throw new Error('Electron could not be installed.')
  return electron.binary
}
