import { messagesOf } from '../message.ts'
import { common } from './common.ts'

/** Messages about the task store and other files of Stampede. */
export const store = {
  'store.sessionNotStored': '{problem} Nothing from this session will be stored.',
  'run.processEnded': 'The process of this run ended before the run did.',
  'store.runsNotCopied': 'Runs of the cluster are not stored on this machine: {reason}',
  'store.taskNotCopied': 'The task "{name}" is stored in the cluster, but not on this machine: {reason}',
  'store.taskEditedTwice':
    'The task "{name}" was edited both here and in the cluster. Your version is saved as "{copy}".',
  'store.notSynced': 'The tasks and runs of this machine could not be synchronized with the cluster: {reason}',
  'secret.keychainFailed': 'The keychain of this system cannot store the secret.',
  'secret.unlockKeychain': 'Unlock it and try again.',
  'secret.fileFailed': 'The secret cannot be stored in {path}.',
  'secret.checkFolder': 'Check the permissions of that folder and the free space on its disk.',
  'store.damaged': '{path} is damaged. It will be moved aside at the next start.',
  'store.replaced':
    'The stored tasks and runs could not be read. The damaged file was renamed to {name}, and a new file was created.',
  'store.newerVersion':
    '{path} was written by a newer version of Stampede (schema {version}; this version reads up to {ours}).',
  'store.useNewer': 'Use the newer version, or another data folder.',
  'store.locked': 'it is locked by another process',
  'store.readOnly': 'it is read-only',
  'store.ioFailed': 'reading or writing failed',
  'store.isDamaged': 'it is damaged',
  'store.diskFull': 'the disk is full',
  'store.cannotOpen': 'it cannot be opened',
  'store.notDatabase': 'it is not a database',
  'store.unavailable': 'The task store {path} is not available: {reason}.',
  'store.closeOtherProgram': 'Close the program that is writing to it, or use another data folder.',
  'store.freeSpace': 'Free some space, or make the data folder writable.',
  'requestLog.measured': 'Measurements logged in {path}: {lines}',
  'output.ownFormat':
    '--out {name}={file} writes the results in the format of Stampede. For one line per measurement, as in k6, write --out k6-{name}={file}.',
  'output.unknown': '--out: Stampede has no output {name}.',
  'output.ignored': 'K6_OUT: The output {name} has no effect here. {hint}',
  'output.replaced': 'K6_OUT has no effect, because --out replaces it.',
  'output.useOtlp':
    'Send the metrics over OTLP. For Prometheus with --web.enable-otlp-receiver, write --out otlp=http://prometheus:9090/api/v1/otlp/v1/metrics. For InfluxDB and others, use an OpenTelemetry collector: --out otlp=http://collector:4318.',
  'output.noDashboard':
    'K6_WEB_DASHBOARD: This command serves no dashboard. For a report, set K6_WEB_DASHBOARD_EXPORT=report.html. For live charts, use "stampede serve".',
  'output.variableInvalid': 'The value of {name} is not valid. For example, write {example}.',
  'output.unreadable': 'The file of {name} cannot be read: {reason}.',
  'secretSource.invalid': '--secret-source: Write file=PATH or mock=KEY=VALUE. Other sources are not supported.',
  'secretSource.twice':
    '--secret-source: Two sources have the name "{name}". Give each its own, as in file=name=one,filename=one.txt.',
  'secretSource.line': '--secret-source: Line {line} of {path} is not KEY=VALUE.',
  'requestLog.noFile': 'The request log needs the name of a file, such as requests.csv.',
  'requestLog.limitInvalid': '"{limit}" is not a valid size for the request log. For example, write 500MB or 2GB.',
  'requestLog.formatInvalid': '"{format}" is not a format of the request log. The formats are {formats}.',
  'requestLog.unwritable': 'The request log {path} cannot be written: {reason}.',
  'requestLog.chooseFile': 'Choose a file in an existing folder that you can write to.',
  'requestLog.limit': 'The request log has reached its size limit of {limit}.',
  'requestLog.slow': 'The disk is too slow for the request log.',
  'requestLog.leftOut': '{reason} Lines left out: {lines}.',
  'requestLog.written': 'Requests logged in {path}: {lines}',
  'requestLog.ownOnly':
    'The request log has only the requests of this node. Start each worker with its own --request-log.',
} as const

export const msg = messagesOf({ ...common, ...store })
