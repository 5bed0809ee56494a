// Tells a password manager which account the password of a form belongs to.

export function AccountName({ name }: { name: string }) {
  return <input hidden readOnly type="text" name="username" autocomplete="username" value={name} />;
}
