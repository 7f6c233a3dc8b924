import { messagesOf } from '../message.ts'
import { common } from './common.ts'

/** The custom metrics of steps and code. */
export const ownMetrics = {
  'metric.notObject': 'metrics must give each name a type, but is {value}.',
  'metric.example': 'For example, write: extract: { backend: header x-backend-ms }, metrics: { backend: time }',
  'metric.typeUnknown': '{value} is not a type of metric.',
  'metric.notExtracted': 'This step extracts no value {name}.',
  'metric.twoTypes': 'The metric {name} has two types: {type} and {other}.',
  'metric.nameInvalid':
    '{name} cannot be the name of a metric, which has up to 100 letters, digits, spaces and the signs _ . / -',
  'metric.builtIn': '{name} is the name of a built-in metric.',
  'metric.nameOfPart': 'The metric {name} has the name of a step, transaction or scenario.',
  'metric.rename': 'Give each metric a name of its own, so that a threshold can name it.',
  'metric.tooMany': 'A task can name at most {most} custom metrics.',
  'metric.fewerNames': 'Do not make names from ids or other values that change.',
  'metric.noFigure': '{name} is a metric of the type {type}, which does not have this figure.',
  'metric.thresholdExample': 'For example, write: {example}',
  'metric.rateExample': 'For a step, write {name}: errors<1%. For a custom metric, write {name}: rate{condition}.',
  'metric.notListed': '{name} is extracted, but is not a metric.',
  'metric.list': 'Add its type to the step, such as metrics: { {name}: {type} }',
  'metric.needs.number': 'the metric {name} needs a number such as 1.5, but got {value}',
  'metric.needs.time': 'the metric {name} needs a time such as 40, 40ms or 0.04s, but got {value}',
  'metric.needs.counter': 'the counter {name} needs a number from 0 upwards, but got {value}',
  'metric.needs.rate': 'the rate {name} needs true, false, 1 or 0, but got {value}',
  'metric.otherText': 'another text',
  'metric.namesLeftOut':
    'Code made more than {most} names for metrics. Further ones were left out, and thresholds on such names fail. Do not make names from ids or other values that change.',
  'metric.typesMixed':
    'Code recorded {names} with different types. Only one type was kept, and thresholds on such a name fail.',
  'metric.timingInvalid': '{value} is not a name in Server-Timing.',
} as const

export const msg = messagesOf({ ...common, ...ownMetrics })
