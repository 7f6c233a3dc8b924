import { messagesOf } from '../message.ts'
import { common } from './common.ts'

/** Messages about scripts in the language of k6. */
export const script = {
  'script.abortsAtStart': 'The script {file} aborts the test before it starts.',
  'script.throwsAtStart': 'The script {file} throws an error before the test starts.',
  'script.earlyScenarioVariable':
    'The init code reads {name}, which a scenario sets. In k6 it does not get that value. Read it within a function.',
  'script.noFunction': 'The script {file} does not export a function called {name}.',
  'script.exportFunction': 'For example, write: export default function () { http.get("https://…") }',
  'script.hasErrors': 'Nothing was sent. The script has errors:',
  'script.optionsWrong': 'Nothing was sent. The script has invalid options:',
  'script.notGiven':
    'The file {file} is missing. Drop it together with the script, or use stampede run on the command line.',
  'script.goesOnWithoutFile':
    'The task lacks this file, and the script goes on without it. If the file exists, add it to the task, or run the script file with stampede run.',
  'script.goesOnWithoutModule': 'The script goes on without this module, which cannot be loaded. {reason}',
  'script.requireByName':
    'Not all modules of the script were found. Call require() with at most {most} computed names, and not in eval().',
  'script.variablesSent':
    'The script copies __ENV or computes names of variables. Other machines get only these: {names}. Pass others with -e NAME=value.',
  'script.filesWithheld': 'The script opens more than 6 MiB or 1,000 files, so its files are not stored with the task.',
  'script.runAlone': 'Run the script file itself, or make its files smaller.',
  'script.archiveInvalid': '{file} is damaged, or is not an archive of k6.',
  'script.createArchive': 'Create one with: k6 archive script.js',
  'script.arrayTooLarge':
    'The SharedArray "{name}" has random values or times, and is too large to be the same for setup(), teardown() and all users.',
  'script.fixedArray': 'Keep such arrays below 4 MiB, compute their values from the index, or read them from a file.',
  'script.noSegments': 'Stampede cannot send only a segment of the load.',
  'script.useWorkers': 'Remove this option. To divide the load among machines, use workers.',
  'script.stageFailed': '{name}() failed: {reason}',
  'script.needsNode': 'The script has a setup() or teardown(), which this command cannot execute.',
  'script.startElsewhere': 'Start the task in the console, or run the script with stampede run.',
  'script.logLine': '{text}',

  'script.tooLong': 'The script was stopped after {limit}.',
  'script.checkLoops': 'Look for loops that never end, and for targets that do not respond.',
  'option.dnsChoice': '{setting} is not supported: connections are spread over all addresses of a name.',
  'option.useHosts': 'Remove it. To choose an address, name it in options.hosts.',
  'option.noCipher': 'None of these cipher suites is available here.',
  'option.addCipher': 'Add a current one, such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256.',
  'option.oneCertificate': 'A script can have only one client certificate.',
  'option.useCertificates': 'Keep one, and give the others by their hosts in transport.certificates of a task file.',
  'option.tagMissing': 'The tag {tag} is not measured here, so this threshold would judge nothing.',
  'option.removeThreshold': 'Remove the tag from the threshold.',
  'option.tagRemoved': 'systemTags leaves out {tag}, so in k6 this threshold judges nothing.',
  'option.addTag': 'Add {tag} to systemTags.',
  'option.wrong': '{name} cannot be {value}.',
  'option.write': 'Write {wanted}.',
  'option.number': 'a number, e.g. 10',
  'option.duration': "a duration, e.g. '30s'",
  'option.stages': "a list of stages, e.g. [{ duration: '30s', target: 10 }]",
  'option.names': "a list of host names, such as ['*.example.com']",
  'option.networks': "a list of networks, such as ['10.0.0.0/8']",
  'option.object': 'an object',
  'option.withExecutor': 'an object with an executor',
  'threshold.metricNotCreated': 'A threshold limits the metric {name}, which the script does not create.',
  'scenario.executorUnknown': 'The scenario {name} has an unsupported executor: {executor}.',
  'scenario.fieldMissing': 'The scenario {name} has no {field}.',
  'scenario.addField': 'Add {field}, which {executor} needs.',
  'scenario.fieldUnknown': 'The scenario {name} has an unknown option {field}.',

  // Messages about k6 scripts that cannot be run.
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

export const msg = messagesOf({ ...common, ...script })
