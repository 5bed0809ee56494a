// The icons that only "Later" and the message menu need, which keeps them out of the first load.

import { icon } from "../../ui/icons.tsx";

export const ClockIcon = icon("M3 10a7 7 0 1 0 14 0a7 7 0 1 0-14 0M10 6v4l2.8 1.8");
export const ForwardIcon = icon("m12 5 5 5-5 5M17 10H8a5 5 0 0 0-5 5");
export const QuoteIcon = icon("M4 4v12M8 6h8M8 10h8M8 14h5");
