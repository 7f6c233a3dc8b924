// `npm run test:windows [-- TEXT]` tests the installer, the command and the build under Wine. TEXT selects tests by name.
import { join } from 'node:path'
import { conclude } from '../../scripts/gates.mjs'
import { download, runInDebian } from './debian.ts'

process.exitCode = download()
  ? await runInDebian([join(import.meta.dirname, 'run-cases.ts'), ...process.argv.slice(2)])
  : conclude({ passed: 0, failures: [{ name: 'Installation' }] })
