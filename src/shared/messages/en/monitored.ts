import { messagesOf } from '../message.ts'

/** What a run says about its monitors, and thresholds on their series. */
export const monitored = {
  'monitored.notAllowed':
    'The monitor {name} was not read, because the master may not connect to {host}. Start the nodes that may become master with --allow-host {host}.',
  'monitored.notStarted': 'The monitor {name} was not read: {reason}',
  'monitored.noAnswer': 'The monitor {name} did not answer before the run ended.',
  'monitored.gaps':
    'The monitor {name} was not read in time for {missed} of {seconds} seconds, so its series have gaps.',
  'monitored.tooMany':
    'A run stores at most {most} series, so {n} of the monitor {name} were left out. Select fewer with labels.',
  'monitored.notWatched':
    'Nothing was watched, because the master of this run cannot read monitors. Update the nodes that may become master.',
  'monitored.thresholdInvalid': '{threshold} is not a valid threshold on a monitored series.',
  'monitored.thresholdExample':
    'Write the series, then min, mean, max, last or a percentile, then the limit: monitor.host.cpu.mean<80%.',
  'monitored.seriesUnknown': 'No monitor has a series named {name}.',
  'monitored.monitorUnknown': 'The task has no monitor named {name}.',
  'monitored.limitInvalid': '{value} is not a valid limit for {series}.',
  'monitored.limitExample': 'Write it like {example}.',
  'monitored.needsMonitor': 'The threshold {threshold} needs a monitor.',
  'monitored.addMonitor': 'Add monitors to the task or its environment, or use --monitor URL.',
  'monitored.wholeTaskOnly': 'Monitors watch the whole run, so {threshold} cannot belong to a scenario.',
  'monitored.moveThreshold': 'Move it to the thresholds of the task.',
} as const

export const msg = messagesOf(monitored)
