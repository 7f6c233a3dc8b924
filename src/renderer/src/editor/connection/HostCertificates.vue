<script setup lang="ts">
import { CERTIFICATE_SECRETS, MAX_CERTIFICATES } from '../../../../shared/task/request/host-certificates.ts'
import type { HostCertificate } from '../../../../shared/task/task.ts'
import LabelledControl from '../../components/LabelledControl.vue'
import { useText } from '../../locales/use-text.ts'
import TextField from '../fields/TextField.vue'
import PemField from './PemField.vue'

/** The client certificates of single hosts. Their secrets are variables, whose values are in the Variables tab. */
const certificates = defineModel<HostCertificate[] | undefined>({ required: true })
const { t } = useText()

/** An empty field is left out, and so is an empty list. */
function change(index: number, fields: Partial<Record<keyof HostCertificate, string | undefined>> | null): void {
  const all = (certificates.value ?? []).flatMap((one, i) => {
    if (i !== index) return [one]
    const entries = Object.entries({ ...one, ...fields }).filter(([name, value]) => name === 'host' || value)
    return fields === null ? [] : [Object.fromEntries(entries) as unknown as HostCertificate]
  })
  certificates.value = all.length === 0 ? undefined : all
}
</script>

<template>
  <div v-for="(one, i) in certificates" :key="i" class="certificate" data-testid="host-certificate">
    <LabelledControl beside :label="t('transport.certHost')">
      <TextField
        :model-value="one.host"
        hide-label
        mono
        :path="`transport.certificates[${i}].host`"
        :label="t('transport.certHost')"
        placeholder="*.example.com"
        @update:model-value="change(i, { host: $event })"
      />
    </LabelledControl>
    <PemField
      :model-value="one.cert"
      :path="`transport.certificates[${i}].cert`"
      :label="t('transport.cert')"
      :none="t('transport.certNone')"
      @update:model-value="change(i, { cert: $event })"
    />
    <LabelledControl v-for="name in CERTIFICATE_SECRETS" :key="name" beside :label="t(`transport.${name}`)">
      <TextField
        :model-value="one[name] ?? ''"
        hide-label
        mono
        :path="`transport.certificates[${i}].${name}`"
        :label="t(`transport.${name}`)"
        placeholder="{{env.NAME}}"
        @update:model-value="change(i, { [name]: $event })"
      />
    </LabelledControl>
    <button type="button" class="link" @click="change(i, null)">{{ t('transport.removeCertificate') }}</button>
  </div>
  <button
    v-if="(certificates?.length ?? 0) < MAX_CERTIFICATES"
    type="button"
    class="link"
    data-path="transport.certificates"
    @click="certificates = [...(certificates ?? []), { host: '' }]"
  >
    {{ t('transport.addCertificate') }}
  </button>
</template>

<style scoped>
.certificate {
  display: flex;
  flex-direction: column;
  gap: 12px;
  padding-left: 12px;
  border-left: 2px solid var(--border);
}
.link {
  align-self: flex-start;
}
</style>
