// Why a request was refused, below the button or above the list that it belongs to.

export function Failure({ of }: { of: { readonly value: string | undefined } }) {
  return (
    <p class="hint hint-error" hidden={of.value === undefined}>
      {of.value}
    </p>
  );
}
