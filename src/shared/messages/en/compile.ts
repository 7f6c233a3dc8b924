import { messagesOf } from '../message.ts'
import { common } from './common.ts'

/** Messages about k6 scripts that cannot be run. */
export const compile = {
  'compile.syntax': 'There is a syntax error: {reason}.',
  'compile.checkSyntax': 'Correct the line, or the one before it.',
  'compile.checkImport': 'Check the import.',
  'compile.dynamicImport': 'import() cannot be used in a script.',
  'compile.importAtTop': "Import the module at the top of the file: import … from '…'.",
  'compile.tooComplex': '{file} is too large to analyse: Stampede cannot find the calls that wait for a response.',
  'compile.writeLoop':
    'Do not pass a function that sends requests to a library. For example, write a loop instead of _.times(3, visit).',
  'compile.cannotWait': '{call} has to wait, which is not possible in {place}.',
  'place.generator': 'a generator function',
  'place.setter': 'a setter',
  'place.function': '{name}()',
  'place.callback': 'the callback of {name}()',
  'place.parameter': 'the default value of a parameter',
  'place.field': 'the initial value of a class field',
  'place.pattern': 'a destructuring assignment',
  'place.superclass': 'the constructor of a superclass',
  'hint.returnArray': 'Write a normal function that returns an array.',
  'hint.writeMethod': 'Write a method instead, for example setUser(name).',
  'hint.callBefore': 'Call it beforehand, and use its result here.',
  'hint.callBeforeCallback': 'Call it beforehand, for example in a loop, and use the results in the callback.',
  'hint.setInBody': 'Set the value in the body of the function.',
  'hint.setInConstructor': 'Set the field in the constructor.',
  'hint.readWithDot': 'Read the property with a dot, for example const token = session.token.',
  'hint.callAfterNew': 'Move the call into a method, and call this method after new.',
} as const

export const msg = messagesOf({ ...common, ...compile })
