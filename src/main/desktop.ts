import { app, dialog, powerMonitor, shell, type BrowserWindow } from 'electron'
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Settings } from '../shared/contract/contract.ts'
import type { App } from './app/app.ts'
import { createChangeableApp } from './app/changeable.ts'
import { dataDirOf, readConfigFile } from './config/sources.ts'
import { Closing } from './desktop/closing.ts'
import { OUT } from './desktop/files.ts'
import { addContextMenus } from './desktop/context-menu.ts'
import { Dialogs } from './desktop/dialogs.ts'
import { saveFile } from './desktop/saving.ts'
import { keychain } from './desktop/keychain.ts'
import { forwardEvents, handle, handleCommands, restrictPage, switchOffSpellChecker } from './desktop/page.ts'
import { restrictPermissions } from './desktop/permissions.ts'
import { applyTheme, followSettings, menuLanguage } from './desktop/settings.ts'
import { LiveRunList, RunTray, showRunsInSystem } from './desktop/live-runs.ts'
import { showManual } from './desktop/manual.ts'
import { enableInMenu, setMenu } from './desktop/menu.ts'
import { installCommand } from './desktop/install-command.ts'
import { registerApp } from './desktop/registration.ts'
import { Opening } from './desktop/opening.ts'
import { isFirstInstance, openWindow, showMainWindow } from './desktop/window.ts'
import { lowerWindowPriority, windowCpuClock } from './desktop/window-processes.ts'
import { words, type Words } from './desktop/words.ts'
import { plainSecretsPathOf, secretsIn } from './app/files/stored-data.ts'
import { Project } from './project/project.ts'
import { saveCompiledCode } from './system/code-cache.ts'

const entry = (name: string): URL => pathToFileURL(join(OUT, 'main', name))

/** Absolute, because Electron refuses other paths. */
const dataDir = resolve(dataDirOf(app.commandLine.getSwitchValue('data-dir')))

const opening = new Opening()
/** The arguments of the user come after the executable and, in a checkout, the path of the app. */
const argumentsOfUser = ([, ...args]: readonly string[]): string[] =>
  args.filter((argument) => app.isPackaged || argument !== process.argv[1])

/** Election priority. It is medium, because a user watches this node but may close the app or laptop at any time. */
const PRIORITY = 5

/** Starts the node of the desktop app, and connects it with the window and the system. */
async function start(): Promise<void> {
  const text = (): Words => words(menuLanguage(settings))
  const show = (): BrowserWindow => {
    const shown = showMainWindow()
    if (shown !== null) return shown
    const window = openWindow(join(dataDir, 'window.json'))
    closing.guard(window)
    window.once('closed', () => enableInMenu([]))
    return window
  }
  const dialogs = new Dialogs(show, text)
  const product = await openProduct(dialogs, text)
  let settings: Settings
  const changeFolder = (command: 'project.open' | 'project.close'): void =>
    void product.api[command]({}).then(show, (error: unknown) => dialogs.showError(error))
  const system = {
    showData: () => void shell.openPath(dataDir),
    showManual: () => showManual(),
    openFiles: () => void dialogs.chooseFiles().then((paths) => opening.addFiles(paths)),
    importFolder: () => void dialogs.chooseCollection().then((paths) => opening.addFiles(paths)),
    openFolder: () => changeFolder('project.open'),
    closeFolder: () => changeFolder('project.close'),
    installCommand: () => void installCommand(dialogs, text()),
  }
  const api = await followSettings(product.api, (changed) => {
    settings = changed
    applyTheme(settings)
    setMenu(text(), system)
  })
  const runs = new LiveRunList(product.on, (runId) => product.mayTakePartIn(runId))
  const tray = new RunTray({ runs, api, words: text, language: () => menuLanguage(settings), open: show })
  const close = (): Promise<void> => product.close()
  const closing = new Closing({
    runs,
    api,
    on: product.on,
    dialogs,
    close,
    noteShutdown: () => product.noteShutdown(),
    onHidden: () => tray.hint(),
    words: text,
  })

  powerMonitor.on('suspend', () => product.suspend())
  powerMonitor.on('resume', () => product.resume())
  restrictPage()
  addContextMenus(text)
  handleCommands(api)
  forwardEvents(product.on)
  handle('opened', () => opening.take())
  handle('chosen', (path) => void opening.chosen.add(String(path)))
  handle('save', (file) => saveFile(file, dialogs, text()))
  handle('chooseCollection', system.importFolder)
  handle('offered', enableInMenu)
  handle('showData', system.showData)
  runs.onChange(lowerWindowPriority)
  showRunsInSystem(runs, () => settings)
  show().once('ready-to-show', () => saveCompiledCode('desktop'))
  app.on('activate', show)
}

async function openProduct(dialogs: Dialogs, text: () => Words): Promise<App> {
  const entries = {
    cli: entry('cli.js'),
    thread: entry('engine.js'),
    ticker: entry('ticker.js'),
    process: entry('engine-process.js'),
    importer: entry('importer.js'),
    monitor: entry('monitor.js'),
  }
  const cipher = await keychain(existsSync(plainSecretsPathOf(dataDir)))
  const sources = { flags: {}, env: process.env, file: await readConfigFile(dataDir, process.env) }
  const secrets = secretsIn({ dataDir, ...(cipher === null ? {} : { cipher }) })
  const project = new Project({ dataDir, secrets, process: entries.process, choose: () => dialogs.chooseFolder() })
  await project.reopen()
  return createChangeableApp({
    project,
    host: 'desktop',
    stays: true,
    dataDir,
    entries,
    sources,
    mayStartAlone: true,
    priority: PRIORITY,
    windowCpuMs: windowCpuClock(),
    chosenFiles: opening.chosen,
    saveDialogs: {
      chooseParent: () => dialogs.chooseFolder(text().handOverTitle),
      choosePath: (name) => dialogs.choosePath(name),
    },
    openRecordedWindow: async (options) =>
      (await import('./desktop/recording/recorded-windows.ts')).openRecordedWindow(options, text()),
    ...(cipher === null ? {} : { cipher }),
  })
}

/** Shows why the app could not start, and exits. */
function failToStart(error: unknown): void {
  dialog.showErrorBox('Stampede', error instanceof Error ? error.message : String(error))
  app.exit(3)
}

/** Call this before Electron is ready. */
export function launch(): void {
  // Chromium's profile is stored in the data folder, so that each data folder has its own single instance.
  app.setPath('userData', join(dataDir, 'window'))
  registerApp()
  switchOffSpellChecker()
  restrictPermissions()
  // macOS passes links and files by events, also before the app is ready; other systems pass them on the command line.
  app.on('open-url', (event, url) => {
    event.preventDefault()
    opening.addLink(url)
  })
  app.on('open-file', (event, path) => {
    event.preventDefault()
    void opening.addFiles([path])
  })
  opening.addArguments(argumentsOfUser(process.argv))
  // Not awaited, because Electron becomes ready only after the entry file has been evaluated.
  if (isFirstInstance((args, folder) => opening.addArguments(argumentsOfUser(args), folder)))
    app.whenReady().then(start).catch(failToStart)
  else app.quit()
}
