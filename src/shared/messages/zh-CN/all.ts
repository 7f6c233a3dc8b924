import type { MessageKey } from '../en/all.ts'
import { common } from './common.ts'
import { api } from './api.ts'
import { loadChange } from './load-change.ts'
import { capacity } from './capacity.ts'
import { cluster } from './cluster.ts'
import { compile } from './compile.ts'
import { data } from './data.ts'
import { engine } from './engine.ts'
import { environments } from './environments.ts'
import { expressions } from './expressions.ts'
import { findings } from './findings.ts'
import { flags } from './flags.ts'
import { flow } from './flow.ts'
import { imports } from './imports.ts'
import { lanes } from './lanes.ts'
import { monitorFields } from './monitor-fields.ts'
import { monitored } from './monitored.ts'
import { project } from './project.ts'
import { proto } from './proto.ts'
import { record } from './record.ts'
import { redis } from './redis.ts'
import { request } from './request.ts'
import { results } from './results.ts'
import { scrape } from './scrape.ts'
import { script } from './script.ts'
import { sockets } from './sockets.ts'
import { start } from './start.ts'
import { store } from './store.ts'
import { task } from './task.ts'
import { values } from './values.ts'
import { yaml } from './yaml.ts'

/** All messages in Chinese. Only code that shows Chinese imports it. */
export const chinese: Record<MessageKey, string> = {
  ...common,
  ...api,
  ...loadChange,
  ...capacity,
  ...cluster,
  ...compile,
  ...data,
  ...engine,
  ...environments,
  ...expressions,
  ...findings,
  ...flags,
  ...flow,
  ...imports,
  ...lanes,
  ...monitorFields,
  ...monitored,
  ...project,
  ...proto,
  ...record,
  ...redis,
  ...request,
  ...results,
  ...scrape,
  ...script,
  ...sockets,
  ...start,
  ...store,
  ...task,
  ...values,
  ...yaml,
}
