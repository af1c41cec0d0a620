// Another judge of IAM policies: reads [{policy, action, resource, context}] and prints what each comes to, a line each.
// The simulator knows from AWS's own list which actions, resources and condition keys belong together.
import { createRequire } from 'node:module'
import { readFileSync } from 'node:fs'

const { runSimulation } = createRequire(process.argv[2] + '/')('@cloud-copilot/iam-simulate')
// The default policy of a key leaves the decision to IAM (KMS Developer Guide, "Default key policy").
const keyPolicy = { Version: '2012-10-17', Statement: [{ Effect: 'Allow', Action: 'kms:*', Resource: '*',
    Principal: { AWS: 'arn:aws:iam::123456789012:root' } }] }
// AWS lists kms:EncryptionContext:${EncryptionContextKey}, but iam-simulate 0.1.173 resolves only variables after a slash and
// drops the key from the request. Another string key of the same actions takes its place, in both the policy and the request.
const cases = readFileSync(0, 'utf8').replaceAll('kms:EncryptionContext:aws:s3:arn', 'kms:RequestAlias')
for (const asked of JSON.parse(cases)) {
    const answer = await runSimulation({
        request: {
            principal: 'arn:aws:iam::123456789012:user/practice',
            action: asked.action,
            resource: { resource: asked.resource, accountId: '123456789012' },
            contextVariables: asked.context,
        },
        identityPolicies: [{ name: 'printed', policy: asked.policy }],
        serviceControlPolicies: [], resourceControlPolicies: [],
        resourcePolicy: asked.action.startsWith('kms:') ? keyPolicy : undefined,
    }, {})
    console.log(answer.resultType === 'error' ? 'error ' + JSON.stringify(answer.errors) : answer.overallResult)
}
