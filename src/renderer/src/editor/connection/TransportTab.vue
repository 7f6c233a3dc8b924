<script setup lang="ts">
import { computed, type WritableComputedRef } from 'vue'
import type { TransportSpec } from '../../../../shared/task/task.ts'
import LabelledControl from '../../components/LabelledControl.vue'
import SegmentedControl from '../../components/SegmentedControl.vue'
import SwitchField from '../../components/SwitchField.vue'
import { useText } from '../../locales/use-text.ts'
import SecretField from '../fields/SecretField.vue'
import SectionTitle from '../fields/SectionTitle.vue'
import TextField from '../fields/TextField.vue'
import HostCertificates from './HostCertificates.vue'
import ListField from './ListField.vue'
import PemField from './PemField.vue'
import UserCertificate from './UserCertificate.vue'
import ChoiceSelect from '../../components/ChoiceSelect.vue'
import FieldProblem from '../fields/FieldProblem.vue'

/** Settings for protocol version, timeout, connections, proxy and TLS. `isHttp`: those of HTTP apply too. */
const props = defineProps<{ transport: TransportSpec; isHttp: boolean }>()
const { t } = useText()
const versions = computed(() => [
  { value: 'auto' as const, label: t('editor.auto') },
  { value: 'http1' as const, label: 'HTTP/1.1' },
  { value: 'http2' as const, label: 'HTTP/2' },
])
const [proxy, age, passphrase, sni] = [
  optional('proxy'),
  optional('connectionAge'),
  optional('passphrase'),
  optional('sni'),
]
const switchOf = (field: 'tlsResumption' | 'followAsGet'): WritableComputedRef<boolean> =>
  computed({
    get: () => props.transport[field] === true,
    set: (on: boolean) => (on ? (props.transport[field] = true) : delete props.transport[field]),
  })
const [resumes, asGet] = [switchOf('tlsResumption'), switchOf('followAsGet')]
const cookieRules = computed(() =>
  (['none', 'drop-empty', 'all'] as const).map((value) => ({ value, label: t(`rewriteCookies.${value}`) })),
)
const cookieRule = computed<'none' | 'drop-empty' | 'all'>({
  get: () => (props.transport.rewriteCookies === true ? 'all' : props.transport.rewriteCookies || 'none'),
  set: (chosen) =>
    chosen === 'none'
      ? delete props.transport.rewriteCookies
      : (props.transport.rewriteCookies = chosen === 'all' || chosen),
})
const scopes = computed(() =>
  (['auto', 'shared', 'user', 'iteration'] as const).map((value) => ({ value, label: t(`connectionScope.${value}`) })),
)
const scope = computed<NonNullable<TransportSpec['connectionScope']> | 'auto'>({
  get: () => props.transport.connectionScope ?? 'auto',
  set: (chosen) =>
    chosen === 'auto' ? delete props.transport.connectionScope : (props.transport.connectionScope = chosen),
})

/** Binds a text field to an optional setting. The field is empty if the task lacks the setting. */
function optional(name: 'proxy' | 'connectionAge' | 'passphrase' | 'sni') {
  return computed({ get: () => props.transport[name] ?? '', set: (text: string) => (props.transport[name] = text) })
}
</script>

<template>
  <div class="transport">
    <section class="general">
      <TextField v-model="transport.timeout" path="transport.timeout" :label="t('editor.timeout')" />
      <TextField
        v-model="proxy"
        mono
        path="transport.proxy"
        :label="t('transport.proxy')"
        placeholder="http://127.0.0.1:3128"
      />
      <LabelledControl v-if="isHttp" class="version" :label="t('editor.version')">
        <SegmentedControl v-model="transport.protocol" wide :options="versions" :label="t('editor.version')" />
      </LabelledControl>
    </section>
    <section class="switches">
      <SwitchField v-model="transport.keepAlive" :label="t('editor.keepAlive')" :note="t('editor.keepAliveNote')" />
      <SwitchField
        v-if="isHttp"
        v-model="transport.follow"
        :label="t('editor.follow')"
        :note="t('editor.followNote')"
      />
      <SwitchField
        v-if="isHttp && transport.follow"
        v-model="asGet"
        :label="t('transport.followAsGet')"
        :note="t('transport.followAsGetNote')"
      />
      <LabelledControl v-if="isHttp" beside :label="t('transport.rewriteCookies')">
        <ChoiceSelect
          v-model="cookieRule"
          data-path="transport.rewriteCookies"
          :options="cookieRules"
          :label="t('transport.rewriteCookies')"
        />
      </LabelledControl>
    </section>
    <section>
      <SectionTitle class="title" :title="t('transport.routes')" :note="t('transport.routesNote')" />
      <LabelledControl beside :label="t('connectionScope.label')">
        <ChoiceSelect
          v-model="scope"
          data-path="transport.connectionScope"
          :options="scopes"
          :label="t('connectionScope.label')"
        />
      </LabelledControl>
      <FieldProblem path="transport.connectionScope" />
      <LabelledControl
        v-if="proxy !== '' || transport.noProxy?.length"
        beside
        class="route"
        :label="t('transport.noProxy')"
      >
        <ListField
          v-model="transport.noProxy"
          path="transport.noProxy"
          :label="t('transport.noProxy')"
          placeholder="internal.example"
        />
      </LabelledControl>
      <LabelledControl beside :label="t('transport.age')">
        <TextField
          v-model="age"
          hide-label
          path="transport.connectionAge"
          :label="t('transport.age')"
          :placeholder="t('transport.ageNone')"
        />
      </LabelledControl>
      <LabelledControl beside class="route" :label="t('transport.resolve')">
        <ListField
          v-model="transport.resolve"
          path="transport.resolve"
          :label="t('transport.resolve')"
          placeholder="api.example.com:443:127.0.0.1"
        />
      </LabelledControl>
      <LabelledControl beside class="route" :label="t('transport.connectTo')">
        <ListField
          v-model="transport.connectTo"
          path="transport.connectTo"
          :label="t('transport.connectTo')"
          placeholder="api.example.com:443:staging.internal:8443"
        />
      </LabelledControl>
    </section>
    <section>
      <SectionTitle class="title" title="TLS" :note="t('transport.tlsNote')" />
      <SwitchField v-model="transport.insecure" :label="t('editor.insecure')" :note="t('editor.insecureNote')" />
      <SwitchField v-model="resumes" :label="t('transport.tlsResumption')" :note="t('transport.tlsResumptionNote')" />
      <PemField
        v-model="transport.cacert"
        path="transport.cacert"
        :label="t('transport.ca')"
        :none="t('transport.caNone')"
      />
      <PemField
        v-model="transport.cert"
        path="transport.cert"
        :label="t('transport.cert')"
        :none="t('transport.certNone')"
      />
      <PemField
        v-model="transport.key"
        secret
        path="transport.key"
        :label="t('transport.key')"
        :none="t('transport.certNone')"
      />
      <PemField
        v-model="transport.pfx"
        secret
        binary
        path="transport.pfx"
        :label="t('transport.pfx')"
        :none="t('transport.certNone')"
      />
      <LabelledControl beside :label="t('transport.passphrase')">
        <SecretField v-model="passphrase" hide-label path="transport.passphrase" :label="t('transport.passphrase')" />
      </LabelledControl>
      <UserCertificate v-model="transport.userCertificate" />
      <HostCertificates v-model="transport.certificates" />
      <LabelledControl beside :label="t('transport.sni')">
        <TextField
          v-model="sni"
          hide-label
          mono
          path="transport.sni"
          :label="t('transport.sni')"
          :placeholder="t('transport.sniNone')"
        />
      </LabelledControl>
      <LabelledControl beside class="route" :label="t('transport.keyExchange')">
        <ListField
          v-model="transport.keyExchange"
          path="transport.keyExchange"
          :label="t('transport.keyExchange')"
          :placeholder="transport.keyExchange?.length ? 'P-256' : t('transport.keyExchangeNone')"
        />
      </LabelledControl>
    </section>
  </div>
</template>

<style scoped>
.transport {
  display: flex;
  flex-direction: column;
  gap: 16px;
  max-width: 640px;
}
section {
  display: flex;
  flex-direction: column;
  gap: 12px;
}
.general {
  display: grid;
  grid-template-columns: 140px minmax(0, 1fr) 220px;
  gap: 12px;
  align-items: start;
}
.version :deep(.segment) {
  line-height: 28px;
}
.switches {
  display: grid;
  grid-template-columns: 1fr 1fr;
  gap: 12px;
}
.route {
  align-items: start;
  margin-right: -36px;
}
.route :deep(.label) {
  padding-top: 7px;
}
.title {
  padding-top: 12px;
  border-top: 1px solid var(--border);
}
</style>
