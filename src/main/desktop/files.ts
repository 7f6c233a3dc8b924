import { join } from 'node:path'
import { app } from 'electron'

/** The built product, with the folders main, preload and renderer. */
export const OUT = join(app.getAppPath(), 'out')

/** The icon as a file outside of the archive, which GTK cannot read. */
export const ICON = app.isPackaged
  ? join(process.resourcesPath, 'icon.png')
  : join(app.getAppPath(), 'resources', 'icons', '128x128.png')

/** Options of each window. Windows and macOS take the icon from the program. */
export const WINDOW_ICON = process.platform === 'linux' ? { icon: ICON } : {}
