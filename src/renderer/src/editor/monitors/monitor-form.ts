import { exact } from '../../../../shared/quantity.ts'
import type { MonitorSpec, TracingSpec } from '../../../../shared/task/monitor.ts'
import { defaultMonitorName } from '../../../../shared/task/monitors/monitor-names.ts'
import { hostPart } from '../../../../shared/task/request/url-host.ts'
import { MASKED_KEY } from '../../../../shared/task/masking.ts'
import {
  authForm,
  authInput,
  withAuthSecrets,
  withoutAuthSecrets,
  withoutMasks,
  type AuthForm,
} from '../connection/auth-form.ts'
import { filled } from '../fields/filled.ts'
import { named, pairsOf, type Pair } from '../fields/pairs.ts'

/** A monitor as it is typed. An empty field has its default. */
export interface MonitorForm extends Pick<MonitorSpec, 'name' | 'url' | 'type'> {
  interval: string
  labels: Pair[]
  headers: Pair[]
  series: SeriesRow[]
  auth: AuthForm
  insecure: boolean
  cacert: string
  cert: string
  key: string
}

export type SeriesRow = Record<'name' | 'query' | 'role' | 'unit', string>

export interface TracingForm {
  isOn: boolean
  /** In percent. */
  sampled: string
  link: string
}

export function monitorForm({ labels, headers, series = [], auth, ...fields }: Partial<MonitorSpec> = {}): MonitorForm {
  return {
    name: '',
    url: '',
    interval: '',
    insecure: false,
    cacert: '',
    cert: '',
    key: '',
    ...fields,
    labels: pairsOf(labels),
    headers: pairsOf(headers),
    series: series.map((one) => ({ role: '', unit: '', ...one })),
    auth: authForm(auth),
  }
}

/** Returns the input for the parser. */
export function monitorInput(form: MonitorForm): Record<string, unknown> {
  const { name, url, type = '', interval, labels, headers, series, auth, insecure, cacert, cert, key } = form
  const rows = series.map(({ name, query, role, unit }) => ({ name: name.trim(), query, ...filled({ role, unit }) }))
  return {
    ...filled({ name: name.trim(), type, interval, cacert, cert, key }),
    url,
    ...named('labels', labels),
    ...named('headers', headers),
    ...(rows.length > 0 && { series: rows }),
    ...authInput(auth),
    ...(insecure && { insecure }),
  }
}

export function monitorsInput(forms: readonly MonitorForm[]): { monitors?: unknown[] } {
  return forms.length === 0 ? {} : { monitors: forms.map(monitorInput) }
}

/** For drafts. A certificate can contain its key. */
export function withoutMonitorSecrets(form: MonitorForm): MonitorForm {
  const visible = (pem: string): string => (pem.includes('PRIVATE KEY') ? '' : pem)
  return { ...form, auth: withoutAuthSecrets(form.auth), key: visible(form.key), cert: visible(form.cert) }
}

export function withMonitorSecrets(form: MonitorForm, stored: readonly MonitorForm[]): MonitorForm {
  const same = stored.filter(({ url }) => url === form.url)
  const former = same.find(({ name }) => name === form.name) ?? same[0] ?? form
  return {
    ...form,
    auth: withAuthSecrets(form.auth, former.auth),
    key: form.key || former.key,
    cert: form.cert || former.cert,
  }
}

/** Empties the secrets that are masked, so that the user enters them again. */
export function withoutMonitorMasks(form: MonitorForm): MonitorForm {
  return { ...form, auth: withoutMasks(form.auth), key: form.key === MASKED_KEY ? '' : form.key }
}

/** Another server gets neither the stored secrets nor the default name of the former one. */
export function setMonitorUrl(form: MonitorForm, url: string): void {
  if (hostPart(url) !== hostPart(form.url)) {
    Object.assign(form, withoutMonitorMasks(form))
    if (form.name === defaultMonitorName(form.url)) form.name = ''
  }
  form.url = url
}

export function tracingForm(tracing: TracingSpec | undefined): TracingForm {
  const { sampled, link = '' } = tracing ?? {}
  return { isOn: tracing !== undefined, sampled: sampled === undefined ? '' : String(exact(sampled * 100)), link }
}

export function tracingInput({ isOn, sampled, link }: TracingForm): { tracing?: unknown } {
  const percent = sampled.trim().replace(/(?<=[^%])$/, '%')
  return isOn ? { tracing: filled({ sampled: percent, link }) } : {}
}
