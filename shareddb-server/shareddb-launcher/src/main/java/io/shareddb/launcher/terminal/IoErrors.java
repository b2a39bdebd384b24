package io.shareddb.launcher.terminal;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Objects;

/** Describes I/O errors for users. Several exceptions of the JDK have only a path as their message. */
public final class IoErrors {
    private IoErrors() {}

    /** Returns the file, if the error has one, and the reason. */
    public static String describe(IOException error) {
        String message = Objects.requireNonNullElse(error.getMessage(), "input/output error");
        if (error instanceof NoSuchFileException) {
            return message + ": no such file or directory";
        }
        if (error instanceof AccessDeniedException) {
            return message + ": permission denied";
        }
        if (error instanceof FileAlreadyExistsException) {
            return message + ": the file already exists";
        }
        return error instanceof NotDirectoryException ? message + ": not a directory" : message;
    }
}
