import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { app } from 'electron'

/** The built product, with the folders main, preload and renderer. */
export const OUT = join(app.getAppPath(), 'out')

/** The URL of a file as Chromium reports it. Windows keeps a drive letter as it was typed, and Chromium makes it a capital. */
export function fileUrl(path: string, windows = process.platform === 'win32'): string {
  const { href } = pathToFileURL(path, { windows })
  return windows ? href.replace(/(?<=^file:\/\/\/)[a-z](?=:)/, (drive) => drive.toUpperCase()) : href
}

/** The icon as a file outside of the archive, which GTK cannot read. */
export const ICON = app.isPackaged
  ? join(process.resourcesPath, 'icon.png')
  : join(app.getAppPath(), 'resources', 'icons', '128x128.png')

/** Options of each window. Windows and macOS take the icon from the program. */
export const WINDOW_ICON = process.platform === 'linux' ? { icon: ICON } : {}
