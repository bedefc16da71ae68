import type { Read } from '../operation.ts'

export const userList: Read<'user.list'> = ({ users }) => {
  const names = [...users.table.keys()].sort()
  const list = names.map((name) => {
    const { role, passwordMs } = users.table.get(name)!
    return { name, role, passwordMs }
  })
  return { ok: true, value: { users: list } }
}

export const userPassword: Read<'user.password'> = ({ users }, { name }) => {
  const { role, password } = users.table.get(name) ?? { role: 'monitor', password: '' }
  return { ok: true, value: { role, password } }
}

export const policyGet: Read<'policy.get'> = ({ users }) => ({ ok: true, value: users.policy.value })
