import { messagesOf } from '../message.ts'
import { common } from './common.ts'

/** Messages about the project folder. */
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
  'project.encodingUnknown': 'Saving would lose characters that could not be read. Convert the file to UTF-8 first.',
  'project.exists': '{path} already exists with other content.',
  'project.notRead': '{path} cannot be read: {reason}.',
  'project.notOffered': 'There is no offer to link {path}.',
  'project.notWritten': '{path} cannot be written: {reason}.',
  'project.reserved': '{path} belongs to another program, so it is not changed.',
} as const

export const msg = messagesOf({ ...common, ...project })
