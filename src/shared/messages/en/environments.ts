import { messagesOf } from '../message.ts'
import { common } from './common.ts'

/** Messages about environments. */
export const environments = {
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
  'environment.noServer': 'The script contains no address that {source} could replace.',
  'environment.useTarget': 'Use __ENV.TARGET for the server in the script.',
  'environment.taskInvalid': 'The task cannot run with {source}.',
  'environment.named': 'the environment "{name}"',
  'environment.noPath': '{url} cannot be moved below the path {path}.',
  'environment.taskHasProblems': 'Nothing was sent. The task has problems:',
  'environment.needed': 'The task uses variables that have no value. Choose an environment that has them.',
  'environment.unknown': 'There is no environment "{name}".',
  'environment.useOneOf': 'Use one of these: {names}',
  'environment.create': 'Create it under Environments in the app, or in {file}.',
  'environment.fileBroken': '{file} cannot be read. {reason}',
  'environment.notYaml': 'Line {line} is not valid YAML.',
  'environment.badCharacters': 'It has characters that cannot be read. Save it as UTF-8.',
  'environment.notFile': 'It must be a regular file of at most 4 MB, not a link.',
  'environment.notPostman': 'This file is not an exported Postman environment.',
} as const

export const msg = messagesOf({ ...common, ...environments })
