import { messagesOf } from '../message.ts'
import { common } from './common.ts'

/** Messages about the project folder, its environments and the syntax of its files. */
export const project = {
  'project.outside': '{path} is outside of the project folder.',
  'project.copyInside': 'Copy the file into the folder, and name it by a relative path.',
  'project.plainSecrets':
    '{path} was saved with values that look like secrets: {names}. Replace them with secret variables before you commit the folder.',
  'project.plainVariables':
    '{path} was saved with variables that look like secrets: {names}. Move them to Secrets before you commit the folder.',
  'project.notFolder': '{path} is not a folder.',
  'project.smallFile': '{path} is not larger than 4 MiB. Choose it as a file instead of entering its path.',
  'project.notFile': 'There is no file {path}.',
  'project.notOpen': 'No project folder is open.',
  'project.fixed': 'The console cannot change its folder. Start it with stampede serve FOLDER.',
  'project.invalid': '{path} is not a valid task.',
  'project.changed': '{path} was changed outside of this editor.',
  'project.gone': 'The file of this task is not in the open folder.',
  'project.oneScenario':
    'This task executes only the scenario {scenario} of its script. As a file, it would execute all of them.',
  'project.allScenarios': 'Import the whole script instead.',
  'project.exists': '{path} already exists with other content.',
  'project.notRead': '{path} cannot be read: {reason}.',
  'project.notRecent': '{path} is not one of the recent folders.',
  'handOver.exists': '{path} exists already, so nothing was written there.',
  'handOver.otherFolder': 'Choose another folder.',
  'handOver.largeScript': 'The files that this script opens are too large to be part of its task.',
  'handOver.copyScript': 'Pass on the folder of the script instead.',
  'handOver.noDisk': 'The console cannot write to your disk. It offers a ZIP archive.',
  'handOver.tooLarge': 'The files of this task are larger than {most} MiB, which is too much for a download.',
  'handOver.useCommand': 'On the machine of the console, run: stampede task show {id} --hand-over FOLDER',
  'handOver.plainSecrets':
    'The folder has values that look like secrets: {names}. Replace them with secret variables before you pass it on.',
  'project.notOffered': 'There is no offer to link {path}.',
  'project.notWritten': '{path} cannot be written: {reason}.',
  'project.reserved': '{path} belongs to another program, so it is not changed.',

  // Messages about environments.
  'environment.nameInvalid': 'The name of an environment has 1 to 100 characters, without spaces at its ends.',
  'environment.nameExample': 'For example: staging',
  'environment.nameTaken': 'There is already an environment "{name}".',
  'environment.changed': 'The environment "{name}" was changed elsewhere, so nothing was saved.',
  'environment.secretInvalid': 'Secrets are a list of names, which consist of letters, digits, _ and -.',
  'environment.secretHasValue': 'A name is used both for a variable and for a secret.',
  'environment.secretExample': 'List only the name of a secret, e.g. API_TOKEN.',
  'environment.secretMissing': 'The secret {secret} of the environment "{name}" has no value on this machine.',
  'environment.setSecret': 'Enter it under Environments, or set the environment variable STAMPEDE_VAR_{secret}.',
  'environment.serverInvalid': 'The address of a server cannot have a query, a fragment or variables.',
  'environment.serversInvalid': 'This must map each address in the task to its replacement.',
  'environment.serverHasPath': 'The address to replace cannot have a path.',
  'environment.serverExample': 'An address looks like https://staging.shop.example',
  'environment.mainUnclear': 'It is not clear which server {source} should replace: {hosts}.',
  'environment.listServers':
    'Write the server as {{env.TARGET}} in a task or __ENV.TARGET in a script, or list the others in an environment.',
  'environment.onlyValues': 'There is no server that {source} could replace: {servers} comes from a value of the run.',
  'environment.listValues':
    'List each of its values under servers in an environment, or write the server as {{env.TARGET}}.',
  'environment.noServer': 'The script contains no address that {source} could replace.',
  'environment.useTarget': 'Use __ENV.TARGET for the server in the script.',
  'environment.taskInvalid': 'The task cannot run with {source}.',
  'environment.named': 'the environment "{name}"',
  'environment.noPath': '{url} cannot be moved below the path {path}.',
  'environment.taskHasProblems': 'Nothing was sent. The task has problems:',
  'environment.needed':
    'The task uses variables that have no value. Enter them on its Variables tab, or choose an environment that has them.',
  'environment.unknown': 'There is no environment "{name}".',
  'environment.useOneOf': 'Use one of these: {names}',
  'environment.create': 'Create it under Environments in the app, or in {file}.',
  'environment.fileBroken': '{file} cannot be read. {reason}',
  'environment.notYaml': 'Line {line} is not valid YAML.',
  'environment.notFile': 'It must be a regular file of at most 4 MB, not a link.',
  'environment.notPostman': 'This file is not an exported Postman environment.',

  // Messages about the syntax of task files.
  'yaml.noBreakSpace': 'This line has a no-break space, which looks like a space but is none for YAML.',
  'yaml.typeSpace': 'Type its spaces again.',
  'yaml.tab': 'This line is indented with a tab.',
  'yaml.useSpaces': 'Indent with spaces.',
  'yaml.indent': 'The indentation of this line does not match the lines around it.',
  'yaml.indentAlike': 'Indent all fields of a group by the same number of spaces.',
  'yaml.secondDocument': 'A second YAML document begins here.',
  'yaml.oneTask': 'Write only one task per file.',
  'yaml.notClosed': 'A quote or bracket was opened, but not closed.',
  'yaml.close': 'Add the missing quote or bracket.',
  'yaml.colon': 'The value contains a colon and a space, which YAML reads as a new field.',
  'yaml.escape': 'Within double quotes, a backslash begins an escape sequence.',
  'yaml.singleQuotes': 'Use single quotes (in JSON, double the backslash). In a path, you can write / instead.',
  'yaml.start': 'A value cannot begin with this character.',
  'yaml.moreText': 'There is more text after the end of the value.',
  'yaml.removeOne': 'Remove one of them. To set several values, write a list: [a, b].',
  'yaml.correct': 'Correct this line.',
  'yaml.fewerReferences':
    'Use << only with groups of fields that are marked with &name, and use fewer references (*name).',
  'yaml.quoteAll': 'Put the whole value in quotes.',
  'yaml.twice': 'The field {name} appears twice.',
  'yaml.reference': 'YAML reads a value that begins with * as a reference, and &{name} is not defined.',
  'yaml.quote': 'Put it in quotes: {example}',
  'yaml.braces': 'Without quotes, YAML does not read {braces} as text.',
  'yaml.invalid': '{source} is not valid YAML or JSON:',
  'yaml.unreadable': '{source} cannot be read: {reason}.',
} as const

export const msg = messagesOf({ ...common, ...project })
