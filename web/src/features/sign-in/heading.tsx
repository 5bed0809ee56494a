// The heading of a step. It takes the focus unless a field has it, so that a screen reader tells of the step.

import { useEffect, useRef } from "preact/hooks";

export function Heading({ children }: { children: string }) {
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    if (document.activeElement === document.body) heading.current?.focus();
  }, [children]);
  return (
    <h1 ref={heading} tabIndex={-1}>
      {children}
    </h1>
  );
}
