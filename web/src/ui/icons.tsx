// SVG icons of 20 px in the colour of the surrounding text. Each is one path.

export function icon(path: string, width = 1.6) {
  return () => (
    <svg
      class="icon"
      viewBox="0 0 20 20"
      fill="none"
      stroke="currentColor"
      stroke-width={width}
      stroke-linecap="round"
      stroke-linejoin="round"
      aria-hidden="true"
    >
      <path d={path} />
    </svg>
  );
}

export const AtIcon = icon(
  "M7 10a3 3 0 1 0 6 0a3 3 0 1 0-6 0M13 7v4.2c0 2.6 4 2.3 4-1.2a7 7 0 1 0-3 5.7",
);
export const BackIcon = icon("m12 4-6 6 6 6");
export const HeadphonesIcon = icon("M3.5 12v-2a6.5 6.5 0 0 1 13 0v2M3.5 12h3v4.5h-3zM13.5 12h3v4.5h-3z");
export const BellIcon = icon("M5 14V9a5 5 0 0 1 10 0v5l1.5 1h-13zM8.5 17.5h3");
export const BellOffIcon = icon(
  "M5 14V9c0-.7.1-1.4.4-2M7.5 4.7A5 5 0 0 1 15 9v3.5M12.5 15h-9L5 14M8.5 17.5h3M3.5 3l13 14",
);
export const BookmarkIcon = icon("M5.5 3.5h9v13L10 13l-4.5 3.5z");
export const CheckIcon = icon("m4 10.5 4 4 8-9");
export const CloseIcon = icon("m5 5 10 10M15 5 5 15");
export const CopyIcon = icon(
  "M9 7h5a2 2 0 0 1 2 2v5a2 2 0 0 1-2 2H9a2 2 0 0 1-2-2V9a2 2 0 0 1 2-2zM4 13V6a2 2 0 0 1 2-2h7",
);
export const DownIcon = icon("M10 4v12m-5-5 5 5 5-5");
export const EditIcon = icon("m12.5 4.5 3 3L7 16l-4 1 1-4zM11 17h6");
export const HomeIcon = icon("M3.5 9 10 3.5 16.5 9v7.5H12V12H8v4.5H3.5z");
export const OfflineIcon = icon(
  "M3 8.5a11 11 0 0 1 3-1.9M9.5 5.5A11 11 0 0 1 17 8.5M5.5 11.5a7 7 0 0 1 3-1.7M14.5 11.5a7 7 0 0 0-1-.8M10 15.5v.1M3.5 3l13 14",
);
export const PeopleIcon = icon(
  "M4 7a3 3 0 1 0 6 0a3 3 0 1 0-6 0M2 16c.5-2.8 2.5-4.2 5-4.2s4.5 1.4 5 4.2M13 4.5a3 3 0 0 1 0 5M15 12c1.8.7 2.8 2 3 4",
);
export const PersonIcon = icon(
  "M6.8 7a3.2 3.2 0 1 0 6.4 0a3.2 3.2 0 1 0-6.4 0M3.5 16.5c.8-3 3.3-4.5 6.5-4.5s5.7 1.5 6.5 4.5",
);
export const PinIcon = icon("M7 3h6M8 3v5l-3 3h10l-3-3V3M10 11v6");
export const PlusIcon = icon("M10 4v12M4 10h12");
export const RetryIcon = icon("M16 10a6 6 0 1 1-1.8-4.3M16 3v3.5h-3.5");
export const SearchIcon = icon("M4 9a5 5 0 1 0 10 0a5 5 0 1 0-10 0M13 13l4 4");
export const SendIcon = icon("M10 16V4m-5 5 5-5 5 5");
export const SmileIcon = icon(
  "M3 10a7 7 0 1 0 14 0a7 7 0 1 0-14 0M7 12c1.5 2 4.5 2 6 0M7.5 8h.01M12.5 8h.01",
);
export const ThreadIcon = icon("M4 4h12v9H9l-4 3.5V13H4zM7 7.5h6M7 10h4");
export const UnreadIcon = icon("M3 11.5 5.3 4h9.4L17 11.5V16H3zM3 11.5h4l1 2h4l1-2h4");
export const WarningIcon = icon("M10 3.5 2.5 16.5h15L10 3.5ZM10 8.5v3.5M10 14.4v.1");
export const MoreIcon = icon("M4.5 10h.01M10 10h.01M15.5 10h.01", 2.6);

/** The same drawing as public/favicon.svg. */
export const Logo = () => (
  <svg class="logo" viewBox="0 0 32 32" aria-hidden="true">
    <path
      class="logo-bubble"
      d="M8 3h16a6 6 0 0 1 6 6v9a6 6 0 0 1-6 6h-7.5L9.6 29.2A1 1 0 0 1 8 28.4V24a6 6 0 0 1-6-6V9a6 6 0 0 1 6-6Z"
    />
    <circle class="logo-dot" cx="10" cy="13.5" r="2.4" />
    <circle class="logo-dot" cx="16" cy="13.5" r="2.4" />
    <circle class="logo-dot" cx="22" cy="13.5" r="2.4" />
  </svg>
);
