<script setup lang="ts">
import { computed } from 'vue'
import SwitchField from '../../components/SwitchField.vue'
import { useText } from '../../locales/use-text.ts'
import PemField from '../connection/PemField.vue'
import FieldGrid from '../fields/FieldGrid.vue'
import MoreFields from '../fields/MoreFields.vue'
import PairTable from '../fields/PairTable.vue'
import SecretField from '../fields/SecretField.vue'
import SelectField from '../fields/SelectField.vue'
import TextField from '../fields/TextField.vue'
import type { MonitorForm } from './monitor-form.ts'

/** Authentication, headers and TLS of a monitor. */
const props = defineProps<{ monitor: MonitorForm; path: string }>()
const { t } = useText()
const types = computed(() =>
  (['none', 'basic', 'bearer'] as const).map((value) => ({ value, label: t(`auth.${value}`) })),
)
const inUse = computed(() => {
  const { auth, headers, insecure, cacert, cert, key } = props.monitor
  return auth.type !== 'none' || headers.length > 0 || insecure || cacert + cert + key !== ''
})
</script>

<template>
  <MoreFields :title="t('monitorForm.connection')" :in-use="inUse">
    <FieldGrid>
      <SelectField
        v-model="monitor.auth.type"
        :class="{ whole: monitor.auth.type === 'basic' }"
        :options="types"
        :label="t('auth.type')"
      />
      <template v-if="monitor.auth.type === 'basic'">
        <TextField v-model="monitor.auth.username" mono :path="`${path}.auth.username`" :label="t('auth.username')" />
        <SecretField v-model="monitor.auth.password" :path="`${path}.auth.password`" :label="t('auth.password')" />
      </template>
      <SecretField
        v-if="monitor.auth.type === 'bearer'"
        v-model="monitor.auth.token"
        :path="`${path}.auth.token`"
        :label="t('auth.token')"
      />
      <PairTable
        v-model="monitor.headers"
        class="whole"
        plain
        :path="`${path}.headers`"
        :name-label="t('editor.header')"
      />
      <SwitchField v-model="monitor.insecure" :label="t('editor.insecure')" />
      <PemField
        v-for="name in ['cacert', 'cert', 'key'] as const"
        :key="name"
        :model-value="monitor[name]"
        class="whole"
        :secret="name === 'key'"
        :path="`${path}.${name}`"
        :label="t(name === 'cacert' ? 'transport.ca' : `transport.${name}`)"
        :none="t(name === 'cacert' ? 'transport.caNone' : 'transport.certNone')"
        @update:model-value="monitor[name] = $event ?? ''"
      />
    </FieldGrid>
  </MoreFields>
</template>
