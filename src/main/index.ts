import { app, dialog, powerMonitor, shell } from 'electron'
import { join, resolve } from 'node:path'
import type { Language } from '../shared/messages/message.ts'
import type { App } from './app/app.ts'
import { createChangeableApp } from './app/changeable.ts'
import { dataDirOf, readConfigFile } from './config/sources.ts'
import { Closing } from './desktop/closing.ts'
import { commandIn, runCommand } from './desktop/command-line.ts'
import { addContextMenus } from './desktop/context-menu.ts'
import { keychain } from './desktop/keychain.ts'
import { handleCommands, handleOpened, handleShowData, restrictPage } from './desktop/page.ts'
import { applyTheme, followSettings, languageOf } from './desktop/settings.ts'
import { LiveRunList, RunTray, showRunsInSystem } from './desktop/live-runs.ts'
import { setMenu } from './desktop/menu.ts'
import { installCommand } from './desktop/install-command.ts'
import { Opening } from './desktop/opening.ts'
import { openRecordedWindow } from './desktop/recorded-windows.ts'
import { registerApp } from './desktop/registration.ts'
import { isFirstInstance, openWindow, showFirstWindow } from './desktop/window.ts'
import { words, type Words } from './desktop/words.ts'
import { secretsIn } from './app/stored-data.ts'
import { Project } from './project/project.ts'

const entry = (name: string): URL => new URL(name, import.meta.url)

// Electron connects to the display only after this module has been evaluated. Waiting here lets a command run without one.
const command = commandIn(process.argv, app.isPackaged)
if (command !== null) process.exit(await runCommand(entry('./cli.js'), command))

/** Absolute, because Electron refuses other paths. */
const dataDir = resolve(dataDirOf(app.commandLine.getSwitchValue('data-dir')))

const opening = new Opening()
/** The arguments of the user come after the executable and, in a checkout, the path of the app. */
const argumentsOfUser = ([, ...args]: readonly string[]): string[] =>
  args.filter((argument) => app.isPackaged || argument !== process.argv[1])

/** Election priority. It is medium, because a user watches this node but may close the app or laptop at any time. */
const PRIORITY = 5

async function start(): Promise<void> {
  const product = await openProduct((): Words => words(language()))
  let settings = await product.api['settings.get']({})
  const language = (): Language => languageOf(settings)
  const system = {
    showData: () => void shell.openPath(dataDir),
    openFiles: () => void chooseFiles(),
    openFolder: () => changeFolder('project.open'),
    closeFolder: () => changeFolder('project.close'),
    installCommand: () => void installCommand(words(language())),
  }
  const changeFolder = (command: 'project.open' | 'project.close'): void =>
    void product.api[command]({}).then(() => showFirstWindow() || open(), showError)
  const chooseFiles = async (): Promise<void> => {
    await opening.choose(words(language()).openable)
    if (!showFirstWindow()) open()
  }
  const api = await followSettings(product.api, (changed) => {
    settings = changed
    applyTheme(settings)
    setMenu(words(language()), system)
  })
  const runs = new LiveRunList(product.on)
  const tray = new RunTray({ runs, api, words: () => words(language()), open: () => showFirstWindow() || open() })
  const closing = new Closing({
    runs,
    api,
    close: () => product.close(),
    onHidden: () => tray.hint(),
    words: () => words(language()),
  })
  const open = (): void => {
    const window = openWindow(product.on, join(dataDir, 'window.json'))
    closing.guard(window)
    // Otherwise the window of a recorded site would keep the app open.
    window.once('closed', () => void product.api['record.close']({}))
  }

  powerMonitor.on('suspend', () => product.suspend())
  powerMonitor.on('resume', () => product.resume())
  restrictPage()
  addContextMenus(() => words(language()))
  handleCommands(api)
  handleOpened(() => opening.take())
  handleShowData(dataDir)
  showRunsInSystem(runs, () => settings)
  open()
  app.on('activate', () => showFirstWindow() || open())
}

async function openProduct(text: () => Words): Promise<App> {
  const entries = {
    cli: entry('./cli.js'),
    thread: entry('./engine.js'),
    ticker: entry('./ticker.js'),
    process: entry('./engine-process.js'),
    importer: entry('./importer.js'),
    monitor: entry('./monitor.js'),
  }
  const cipher = await keychain()
  const sources = { flags: {}, env: process.env, file: await readConfigFile(dataDir, process.env) }
  const secrets = secretsIn({ dataDir, ...(cipher === null ? {} : { cipher }) })
  const project = new Project({ dataDir, secrets, process: entries.process, choose: chooseFolder })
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
    openRecordedWindow: (options) => openRecordedWindow(options, text()),
    ...(cipher === null ? {} : { cipher }),
  })
}

async function chooseFolder(): Promise<string | null> {
  const { filePaths } = await dialog.showOpenDialog({ properties: ['openDirectory', 'createDirectory'] })
  return filePaths[0] ?? null
}

function showError(error: unknown): void {
  dialog.showErrorBox('Stampede', error instanceof Error ? error.message : String(error))
}

/** Shows why the app could not start, and exits. */
function failToStart(error: unknown): void {
  showError(error)
  app.exit(3)
}

// Chromium's profile is stored in the data folder, so that each data folder has its own single instance.
app.setPath('userData', join(dataDir, 'window'))
registerApp()
// macOS passes links and files by events, also before the app is ready; other systems pass them on the command line.
app.on('open-url', (event, url) => {
  event.preventDefault()
  opening.addLink(url)
})
app.on('open-file', (event, path) => {
  event.preventDefault()
  opening.addFile(path)
})
opening.addArguments(argumentsOfUser(process.argv))
// Not awaited at the top level, because Electron becomes ready only after this module has been evaluated.
if (isFirstInstance((args, folder) => opening.addArguments(argumentsOfUser(args), folder)))
  app.whenReady().then(start).catch(failToStart)
else app.quit()
