<script setup lang="ts">
import { computed } from 'vue'
import ChoiceSelect from '../../components/ChoiceSelect.vue'
import LabelledControl from '../../components/LabelledControl.vue'
import SegmentedControl from '../../components/SegmentedControl.vue'
import { useText } from '../../locales/use-text.ts'
import FieldProblem from '../fields/FieldProblem.vue'
import SecretField from '../fields/SecretField.vue'
import TextField from '../fields/TextField.vue'
import { AUTH_CHOICES, type AuthForm } from './auth-form.ts'

/** Authentication. Secrets can be entered, but are never shown again. `step`: the index of the step that it belongs to. */
const props = defineProps<{ auth: AuthForm; step?: number }>()
const path = computed(() => (props.step === undefined ? 'auth' : `steps[${String(props.step)}].auth`))
const { t } = useText()
const types = computed(() =>
  AUTH_CHOICES.filter((type) => type !== 'oauth2' || props.step === undefined).map((value) => ({
    value,
    label: t(`auth.${value}`),
  })),
)
const places = computed(() => (['header', 'query'] as const).map((value) => ({ value, label: t(`auth.in.${value}`) })))
const credentials = computed(() =>
  (['header', 'body'] as const).map((value) => ({ value, label: t(`auth.credentials.${value}`) })),
)
</script>

<template>
  <div class="auth">
    <LabelledControl class="type" :label="t('auth.type')">
      <ChoiceSelect
        v-model="auth.type"
        :options="types"
        :label="t('auth.type')"
        data-testid="auth-type"
        :data-path="path"
      />
    </LabelledControl>
    <FieldProblem :path="`${path}.type`" />
    <div v-if="auth.type === 'basic' || auth.type === 'digest' || auth.type === 'ntlm'" class="pair">
      <TextField v-model="auth.username" mono variables :path="`${path}.username`" :label="t('auth.username')" />
      <SecretField v-model="auth.password" :path="`${path}.password`" :label="t('auth.password')" />
      <TextField
        v-for="name in auth.type === 'ntlm' ? (['domain', 'workstation'] as const) : []"
        :key="name"
        v-model="auth[name]"
        mono
        variables
        :path="`${path}.${name}`"
        :label="t(`auth.${name}`)"
        :placeholder="t('auth.optional')"
      />
    </div>
    <SecretField
      v-else-if="auth.type === 'bearer'"
      v-model="auth.token"
      :path="`${path}.token`"
      :label="t('auth.token')"
    />
    <template v-else-if="auth.type === 'api-key'">
      <div class="pair">
        <TextField v-model="auth.name" mono :path="`${path}.name`" :label="t('auth.name')" />
        <SecretField v-model="auth.value" :path="`${path}.value`" :label="t('auth.value')" />
      </div>
      <LabelledControl :label="t('auth.in')">
        <SegmentedControl v-model="auth.in" :options="places" :label="t('auth.in')" />
      </LabelledControl>
    </template>
    <template v-else-if="auth.type === 'oauth2'">
      <TextField
        v-model="auth.tokenUrl"
        mono
        :path="`${path}.tokenUrl`"
        :label="t('auth.tokenUrl')"
        placeholder="https://login.example.com/oauth/token"
      />
      <div class="pair">
        <TextField v-model="auth.clientId" mono :path="`${path}.clientId`" :label="t('auth.clientId')" />
        <SecretField v-model="auth.clientSecret" :path="`${path}.clientSecret`" :label="t('auth.clientSecret')" />
        <TextField
          v-model="auth.scope"
          mono
          :path="`${path}.scope`"
          :label="t('auth.scope')"
          :placeholder="t('auth.optional')"
        />
        <TextField
          v-model="auth.audience"
          mono
          :path="`${path}.audience`"
          :label="t('auth.audience')"
          :placeholder="t('auth.optional')"
        />
      </div>
      <LabelledControl :label="t('auth.credentials')">
        <SegmentedControl v-model="auth.credentialsIn" :options="credentials" :label="t('auth.credentials')" />
      </LabelledControl>
    </template>
    <template v-else-if="auth.type === 'aws'">
      <div class="pair">
        <TextField
          v-model="auth.accessKeyId"
          mono
          variables
          :path="`${path}.accessKeyId`"
          :label="t('auth.accessKeyId')"
        />
        <SecretField
          v-model="auth.secretAccessKey"
          :path="`${path}.secretAccessKey`"
          :label="t('auth.secretAccessKey')"
        />
        <TextField
          v-model="auth.region"
          mono
          variables
          :path="`${path}.region`"
          :label="t('auth.region')"
          placeholder="us-east-1"
        />
        <TextField
          v-model="auth.service"
          mono
          variables
          :path="`${path}.service`"
          :label="t('auth.service')"
          placeholder="s3"
        />
      </div>
      <SecretField v-model="auth.sessionToken" :path="`${path}.sessionToken`" :label="t('auth.sessionToken')" />
    </template>
    <p v-if="step === undefined || auth.type === 'none'" class="dim">{{ t(`auth.note.${auth.type}`) }}</p>
  </div>
</template>

<style scoped>
.auth {
  display: flex;
  flex-direction: column;
  gap: 12px;
  max-width: 640px;
}
.type {
  width: 220px;
}
.type :deep(.trigger) {
  width: 100%;
}
.pair {
  display: grid;
  grid-template-columns: minmax(0, 1fr) minmax(0, 1fr);
  gap: 12px;
  align-items: start;
}
p {
  font-size: 12px;
  line-height: 16px;
}
</style>
