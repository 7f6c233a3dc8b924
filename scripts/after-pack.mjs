// The hook of electron-builder that completes the unpacked app, before it is signed and put into an installer.
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { Arch } from 'electron-builder'
import { onStderr, root, say, which } from './process.mjs'

export const COMPILER = 'x86_64-w64-mingw32-gcc'

/** Installers before 0.4 had these too, and the uninstaller of a later one removes them in an upgrade. */
const FORMER_FILES = ['resources\\bin\\path.ps1', 'resources\\elevate.exe']

export async function afterPack({ electronPlatformName, arch, appOutDir, packager }) {
  const name = packager.appInfo.productFilename
  const bundle = electronPlatformName === 'darwin' ? join(appOutDir, `${name}.app`) : null
  if (bundle !== null) signWithoutIdentity(bundle)
  if (electronPlatformName === process.platform && Arch[arch] === process.arch) {
    const programs = {
      darwin: `${name}.app/Contents/MacOS/${name}`,
      win32: `${name}.exe`,
      linux: packager.executableName,
    }
    shipCodeCache(join(appOutDir, programs[electronPlatformName]), packager.getResourcesDir(appOutDir))
    if (bundle !== null) signWithoutIdentity(bundle)
  } else say('This machine cannot start the packed app, so the package gets no code cache.')
  if (electronPlatformName !== 'win32') return
  buildLauncher(appOutDir)
  // electron-builder would sign neither. Where Windows allows only signed code, it would then refuse both.
  const programs = ['bin/stampede.exe', 'koffi/koffi.node'].map((path) => join(appOutDir, 'resources', path))
  for (const program of programs.filter((path) => existsSync(path))) await packager.signIf(program)
  const list = join(packager.projectDir, 'node_modules', '.cache', 'installed-files.nsh')
  mkdirSync(dirname(list), { recursive: true })
  writeFileSync(list, installedFilesScript(appOutDir))
}

function shipCodeCache(program, resources) {
  const cli = join(resources, 'app.asar', 'out', 'main', 'cli.js')
  const script = join(root, 'scripts', 'release', 'ship-code-cache.ts')
  if (spawnSync(process.execPath, [script, program, cli], onStderr).status !== 0)
    say('The packed app has failed to run a test here, so the package gets no code cache.')
}

/** Packing breaks the signature of Electron, and macOS calls such an app damaged. A certificate replaces this one later. */
function signWithoutIdentity(app) {
  if (which('codesign') === null) return say('codesign is missing, so macOS will refuse this app until it is signed.')
  execFileSync('codesign', ['--force', '--deep', '--sign', '-', app], onStderr)
}

/** Compiles the `stampede` command, which Windows prefers to stampede.cmd in the same folder. */
function buildLauncher(app) {
  if (which(COMPILER) === null) {
    say(
      `MinGW-w64 (${COMPILER}) is missing, so the package gets only stampede.cmd. PowerShell cannot pass "p99<200ms" to it, ` +
        'and Ctrl-C does not stop a run whose output is redirected.',
    )
    return
  }
  const [source, program] = [join(root, 'resources/windows/launcher.c'), join(app, 'resources/bin/stampede.exe')]
  execFileSync(COMPILER, ['-Os', '-s', '-static', '-Wall', '-o', program, source], onStderr)
}

/** The macros with which `resources/windows/installer.nsh` goes through the files of the app. */
function installedFilesScript(app) {
  const entries = readdirSync(app, { recursive: true, withFileTypes: true })
  const pathsOf = (found) =>
    found.map(({ parentPath, name }) => relative(app, join(parentPath, name)).replaceAll('/', '\\'))
  const files = [...pathsOf(entries.filter((entry) => !entry.isDirectory())), ...FORMER_FILES]
  const innerFirst = pathsOf(entries.filter((entry) => entry.isDirectory())).sort((a, b) => b.length - a.length)
  return [
    '!macro forEachInstalledFile action',
    ...files.map((file) => `  !insertmacro \${action} "${file}"`),
    '!macroend',
    '!macro removeEmptyFolders',
    ...innerFirst.map((folder) => `  RMDir "$INSTDIR\\${folder}"`),
    '  RMDir $INSTDIR',
    '!macroend\n',
  ].join('\n')
}
