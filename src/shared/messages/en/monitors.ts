import { messagesOf } from '../message.ts'
import { common } from './common.ts'

/** Messages about monitors: the fields `monitors` and `tracing`, and failed reads. */
export const monitors = {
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

  // Why a monitor could not be read.
  'scrape.failed': 'The monitor {monitor} could not be read. {reason}',
  'scrape.down': 'The monitor {monitor} responds, but its exporter cannot reach {service}.',
  'scrape.seriesFailed': 'The series {series} of the monitor {monitor} could not be read. {reason}',
  'scrape.noneKnown': 'The monitor {monitor} returned no known series. Check its labels, or add series of your own.',
  'scrape.noneCurrent':
    'The monitor {monitor} returned no current series. Check its labels, and that its targets are up in Prometheus.',
  'scrape.onlyQueries': 'The monitor {monitor} returns only the results of your queries. {reason}',
  'scrape.warned': 'The values of the monitor {monitor} may be incomplete. Prometheus warns: {warning}',
  'scrape.partial': 'The values of the monitor {monitor} may be incomplete: a part of its storage did not answer.',
  'scrape.repeated':
    'The monitor {monitor} repeats the values of a service, as a collector does between two pushes. Its rates begin with the second push, and are means between pushes. Let the service push every second, for example with OTEL_METRIC_EXPORT_INTERVAL=1000.',
  'scrape.severalProcesses':
    'Several processes answer in turn at the monitor {monitor}, so their rates are left out, and other values are those of any one of them. Let the server add up the metrics of its workers, or watch each at its own address.',
  'scrape.requestFailed': 'The request failed: {failure}.',
  'scrape.slow': 'It did not respond completely within {seconds} s.',
  'scrape.status': 'It responded with status {status}.',
  'scrape.denied': 'It responded with status {status}. Check its authentication.',
  'scrape.redirected': 'It redirects to another host or protocol. Give the final address.',
  'scrape.manyRedirects': 'It redirects more than {most} times.',
  'scrape.tooLarge': 'The response is larger than {most} MB.',
  'scrape.longLine': 'A line of the response is longer than {most} KB.',
  'scrape.tooManySamples': 'It has more than {most} matching series. Select fewer with labels.',
  'scrape.invalidLine': 'Line {line} of the response is not a valid sample.',
  'scrape.incomplete': 'The response is incomplete.',
  'scrape.damaged': 'The response is not valid HTTP or gzip ({code}).',
  'scrape.notMetrics':
    'The response is not Prometheus or OpenMetrics text. The usual path is /metrics; a Prometheus server needs the type prometheus.',
  'scrape.notPrometheus': 'The response is not from the API of Prometheus. An exporter needs the type metrics.',
  'scrape.queryRefused': 'Prometheus reports: {error}',
  'scrape.notNumbers': 'The query does not return one number per series. Use a function such as rate().',
  'scrape.manyResults': 'The query returns more than {most} series. Combine them, for example with sum().',
  'scrape.threadEnded': 'The thread that reads the monitors has ended ({code}).',
} as const

export const msg = messagesOf({ ...common, ...monitors })
