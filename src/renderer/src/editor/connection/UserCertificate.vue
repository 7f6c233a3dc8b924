<script setup lang="ts">
import type { UserCertificate } from '../../../../shared/task/task.ts'
import LabelledControl from '../../components/LabelledControl.vue'
import { useText } from '../../locales/use-text.ts'
import FieldProblem from '../fields/FieldProblem.vue'
import MoreFields from '../fields/MoreFields.vue'
import TextField from '../fields/TextField.vue'

/** The columns from which each user gets its client certificate. */
const certificate = defineModel<UserCertificate | undefined>({ required: true })
const { t } = useText()
const FIELDS = ['cert', 'key', 'pfx', 'passphrase'] as const
const exampleOf = (name: string): string => `{{users.${name}}}`

/** An empty field is left out, and so is a certificate without fields. */
function change(name: keyof UserCertificate, text: string): void {
  const entries = Object.entries({ ...certificate.value, [name]: text }).filter(([, value]) => value !== '')
  certificate.value = entries.length === 0 ? undefined : Object.fromEntries(entries)
}
</script>

<template>
  <MoreFields :title="t('transport.userCertificate')" :in-use="certificate !== undefined">
    <div class="fields">
      <p class="dim">{{ t('transport.userCertificateNote') }}</p>
      <LabelledControl v-for="name in FIELDS" :key="name" beside :label="t(`transport.${name}`)">
        <TextField
          :model-value="certificate?.[name] ?? ''"
          hide-label
          mono
          :path="`transport.userCertificate.${name}`"
          :label="t('transport.ofUser', { field: t(`transport.${name}`) })"
          :placeholder="exampleOf(name)"
          @update:model-value="change(name, $event)"
        />
      </LabelledControl>
      <FieldProblem path="transport.userCertificate" />
    </div>
  </MoreFields>
</template>

<style scoped>
.fields {
  display: flex;
  flex-direction: column;
  gap: 12px;
}
p {
  font-size: 12px;
}
</style>
