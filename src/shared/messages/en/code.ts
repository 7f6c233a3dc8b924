import { messagesOf } from '../message.ts'
import { common } from './common.ts'

/** Code in steps. */
export const code = {
  'code.needsSteps': 'Code before or after a request needs steps.',
  'code.addSteps': 'Write the request as a step: steps: [{ request: … }].',
  'code.groupUnknown': 'code.groups has no group {name}.',
  'code.addGroup': 'Add it to code.groups, with its before or after.',
  'code.postmanOnly': '{variable} is a variable of an imported Postman request.',
  'code.useStepValue': 'Write a value that code sets as {variable}.',
  'code.neverSet': 'No step extracts {name}, and no code sets it.',
  'code.setIt': "Check its spelling, or set it with pm.environment.set('{name}', …).",

  'code.invalid': 'Code must be a text or a file.',
  'code.example': 'Write the JavaScript on the lines after a |, or name its file, e.g. {example}.',
  'code.tooLong': 'The script is longer than 2 million characters.',
  'code.shorten': 'Move its data into a data file.',
  'code.fileUnread': 'The file {file} was not read, so its code is missing.',
  'code.runFromFile': 'Run the task from its file or its project folder, or write the JavaScript itself here.',
  'code.valueInvalid': 'A variable must be a text, a number, true, false or null.',
  'code.valueExample': 'Put the value in quotes, or write its value and its type: {types}.',

  'code.fileUnreadable': 'cannot read {file}: {reason}.',
  'code.fileUnused': 'its "text" runs, not the different code in {file}.',
  'code.fileOrText': 'Remove "text" to run the file, or write the text in place of both fields.',
  'code.checkPath': 'Check the path. It is relative to the task file.',
  'code.postmanNested': 'A variable of Postman cannot stand inside another expression.',
  'code.postmanHttp': 'Only a request over HTTP can be sent as in Postman.',
  'code.removePostman': 'Remove postman, and write its variables as {{step.NAME}}.',
  'code.variableVaries': 'A variable of code can use only vars and env, and in the scope data also columns and draw.',
  'code.setInScript': 'Set it in a script, or give it a name in draw and use that in the scope data.',
  'code.newUsers':
    'At a rate, each iteration is a new virtual user. So shared code is executed every time, and a token that code has kept is fetched again.',
  'code.addPool': 'To keep the users and their variables, add users to the load, or use --users.',
  'code.syntax': '{place}, line {line}: {problem}.',
  'code.fixSyntax': 'Correct the JavaScript.',
  'code.failsEachTime': 'As in Postman, this script fails each time.',
  'code.moduleUnknown': '{place}, line {line}: there is no module {name}.',
  'code.modules': 'Code can require {names}. Other functions can be copied into shared code.',

  'code.error': '{place}: {problem}',
  'code.testFailed': '{name}: {problem}',
  'code.waitsLong':
    '{place} has been waiting for {seconds} s. Does it never call its callback, or never resolve a promise?',
  'code.notPassedOn':
    'The variable {name} is a {kind}, which virtual users do not get. Set a number, text, date, list or plain object.',
  'code.noText': '{name} cannot be sent: {problem}',
  'code.linesLeftOut':
    'Lines left out: {count}. Under load, code logs {most} lines per second and thread; --verbose or --console-output FILE keeps all.',
  'code.keepsRow':
    'Code has read {name} during the login, so each user keeps its row. For a new row in each iteration, give the file mode: sequential.',
  'code.givenHeaderChanged':
    'The header {name} is not always sent as --header gives it: a script or the body of a request has changed it. To send yours, remove that from the collection.',
  'code.fixedValue': 'Code changes {name}, but {fixed} is needed here before any code runs.',
  'code.writeHost': 'To go to the host that code sets, write {url}. Otherwise give the variable of code another name.',
  'code.rename': 'Give the variable of code another name.',
  'code.removed': 'code has removed {name}, which the step needs',
  'code.neverCame': 'no code has set {name}, which auth or a header for all steps needs',
  'code.readTooEarly':
    '{earlier} has read the {part} before {later} has changed it, so a signature would be wrong; make it a shared function and call that last',
  'code.replacedTooEarly':
    '{earlier} has replaced the {part} before {later} has set a value for it; make it a shared function and call that last',
  'code.timeout': 'the script was still waiting after {seconds} s',
  'code.requestFailed': 'a request of its code failed: {problem}',
  'code.requestInvalid': 'the request cannot be sent: {problem}',
  'code.nextUnknown': 'setNextRequest: no step is named {name}',
  'code.nextInFlow': 'setNextRequest works only if the steps are executed in sequence, without a flow or once',
  'code.stopAsked': '{method} has stopped this user; the others go on unless a threshold stops the run',
  'code.tooManySteps': 'setNextRequest has led to more than {most} requests in one iteration',
} as const

export const msg = messagesOf({ ...common, ...code })
