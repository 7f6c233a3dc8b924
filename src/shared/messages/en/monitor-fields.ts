import { messagesOf } from '../message.ts'
import { common } from './common.ts'

/** Messages about the fields `monitors` and `tracing`. */
export const monitorFields = {
  'monitors.nameInvalid': 'The name of a monitor has 1 to 100 letters, digits and the characters _ . : -',
  'monitors.seriesNameInvalid':
    'The name of a series has 1 to 100 characters, without quotes, braces, backslashes and < > =.',
  'monitors.nameTaken': 'The name "{name}" is used twice.',
  'monitors.rename': 'Give one of them another name.',
  'monitors.example': 'For example: {example}',
  'monitors.labelsInvalid': 'Labels are at most {most} names, each with one line of text.',
  'monitors.selectorInvalid': 'Write a metric with optional labels. Other queries need a Prometheus server.',
  'monitors.authUnsupported': 'A monitor supports the authentication types basic and bearer.',
  'monitors.useHeaders': 'Write an API key under headers.',
  'monitors.variableUnsupported': 'A monitor cannot use {variable}.',
  'monitors.variableMissing': '{variable} has no value.',
  'monitors.defineVariable': 'Define it under {kind} or in an environment.',
  'monitors.valueInvalid': 'This is not valid with the values of its variables.',
  'monitors.checkValues': 'Check the values of the variables.',
  'monitors.leftOut': 'The monitor "{name}" is left out, because the load goes to another server than in the task.',
  'monitors.giveAddress': 'Add a monitor of that name to the environment, or use --monitor {name}=URL.',
  'monitors.publicHost': 'A monitor reads metrics from {host}, which is a public host.',
  'monitors.secretWritten': 'An environment cannot store this secret, because its file is shared.',
  'monitors.useSecret': 'Add a secret to the environment, and write its name here, e.g. {example}.',
  'monitors.sampledInvalid': 'The share of sampled requests must be from 0% to 100%.',
  'monitors.traceLinkInvalid': 'The link must be an http or https URL that contains {placeholder}.',
} as const

export const msg = messagesOf({ ...common, ...monitorFields })
