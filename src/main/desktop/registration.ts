import { app } from 'electron'
import { ICON } from './files.ts'

/** Tells the system about the app, where the installer does not. */
export function registerApp(): void {
  // On Linux, the About dialog shows only what is set here.
  app.setAboutPanelOptions({ applicationName: 'Stampede', applicationVersion: app.getVersion(), iconPath: ICON })
  if (process.platform !== 'win32') return
  // Windows shows notifications only if this id matches the app's Start menu entry (appId in electron-builder.yml).
  app.setAppUserModelId('io.stampede.app')
  // After `--`, no part of a link can be read as a flag. A checkout leaves the links to the installed app.
  if (app.isPackaged) app.setAsDefaultProtocolClient('stampede', process.execPath, ['--'])
}
