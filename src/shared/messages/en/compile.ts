import { messagesOf } from '../message.ts'
import { common } from './common.ts'

/** Messages about k6 scripts that cannot be run. */
export const compile = {
  'compile.syntax': 'There is a syntax error: {reason}.',
  'compile.checkSyntax': 'Correct the line, or the one before it.',
  'compile.checkImport': 'Check the import.',
  'compile.missingExport': '{file} does not export {name}.',
  'compile.ambiguousExport': '{file} gets {name} from more than one export *.',
  'compile.dynamicImport': 'import() cannot be used in a script.',
  'compile.importAtTop': "Import the module at the top of the file: import … from '…'.",
  'compile.missedWait':
    'Before this line, a request or pause was started where Stampede cannot wait for it, such as a default parameter, a class field, toJSON() or eval(). Move it into the body of a function or method.',
  'compile.noBrowser': 'Stampede does not run browser tests (k6/browser).',
  'compile.chooseScenario': 'Remove the scenario {name}, or choose another one with --scenario.',
} as const

export const msg = messagesOf({ ...common, ...compile })
