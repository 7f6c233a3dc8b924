import { parentPort, workerData } from 'node:worker_threads'
import type { MonitorSpec } from '../../shared/task/monitor.ts'
import { keepReading, Monitor } from './monitor.ts'

/** The entry of the thread that reads the monitors of one run, until it is terminated. */
const schedules = (workerData as MonitorSpec[]).map((spec) =>
  keepReading(new Monitor(spec), (reading) => parentPort?.postMessage(reading)),
)
parentPort?.on('message', (at: number) => schedules.forEach((schedule) => schedule.align(at)))
