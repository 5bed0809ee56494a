// The icons of the huddle panel.

import { icon } from "../../../ui/icons.tsx";

const MICROPHONE = "M7.5 5a2.5 2.5 0 0 1 5 0v4.5a2.5 2.5 0 0 1-5 0zM4.5 9.5a5.5 5.5 0 0 0 11 0M10 15v2.5";
const CAMERA = "M4.5 5h6a2 2 0 0 1 2 2v6a2 2 0 0 1-2 2h-6a2 2 0 0 1-2-2V7a2 2 0 0 1 2-2zM12.5 9l5-3v8l-5-3";
const SLASH = "M3.5 3l13 14";

export const MicrophoneIcon = icon(MICROPHONE);
export const MicrophoneOffIcon = icon(MICROPHONE + SLASH);
export const CameraOnIcon = icon(CAMERA);
export const CameraOffIcon = icon(CAMERA + SLASH);
export const ScreenIcon = icon("M2.5 4h15v10h-15zM7 17h6M10 11.5v-5M8 8.5l2-2 2 2");
export const HangUpIcon = icon("M2 11c4.5-4.5 11.5-4.5 16 0l-1.5 2.5-3.5-1v-2.2a10 10 0 0 0-6 0v2.2l-3.5 1z");
export const ExpandIcon = icon("M12 3.5h4.5V8M8 16.5H3.5V12M16.5 3.5l-5 5M3.5 16.5l5-5");
export const FullScreenIcon = icon("M3.5 7.5v-4h4M12.5 3.5h4v4M16.5 12.5v4h-4M7.5 16.5h-4v-4");
export const SpeakingIcon = icon("M4 8v4M8 4.5v11M12 6.5v7M16 8.5v3", 2);
export const PoorConnectionIcon = icon("M4 16v-2M8 16v-5M12 16h.01M15.5 4v7M15.5 15v.1", 2);
